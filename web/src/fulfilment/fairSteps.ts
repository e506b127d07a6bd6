/** How the dialogs of actions differ under the rules for fair outcomes. */

import { Action, JobStage } from '../gen/millpool/v1/fulfilment_pb';
import type { Translate } from '../i18n';
import type { Step, Subject } from './steps';

/** Actions that never move money, and so need no preview. */
export const FREE_ACTIONS: Action[] = [
  Action.ACCEPT_JOB,
  Action.COUNTER,
  Action.FIX_PLANT,
  Action.ACKNOWLEDGE,
  Action.WAIT,
  Action.MESSAGE,
  Action.ATTACH_INSPECTION,
  Action.SUBMIT_FIRST_ARTICLE,
  Action.APPROVE_FIRST_ARTICLE,
  Action.REJECT_FIRST_ARTICLE,
  Action.NAME_PROCESSOR,
  Action.CLAIM_DAMAGES,
  Action.BACKDATE_SENDING,
];

/** Steps of an ordinary job. Their dialogs mention money only if some moves. */
export const ROUTINE_ACTIONS: Action[] = [Action.SEND, Action.RECEIVE, Action.ACCEPT_PARTS];

/** What replaces parts of the action's step. */
export function fairChanges(
  action: Action,
  { job, lot }: Subject,
  isBuyer: boolean,
  t: Translate,
): Partial<Step> | undefined {
  const changes: Partial<Record<Action, Partial<Step>>> = {
    [Action.REFUSE_COUNTER]: {
      hint:
        job?.stage === JobStage.RUNNING
          ? t(
              'The job keeps its price, unless the plant stops it: finished pieces are then paid, and the rest is planned again.',
              '任务维持原价；如工厂选择中止，已完成的工件照常计费，其余重新排产。',
            )
          : t('Another plant is tried.', '将尝试改排其他工厂。'),
    },
    [Action.REPORT_MATERIAL_MISSING]: {
      hint: t(
        'If the pieces were reported as sent, the sender is asked to agree first. Otherwise your machine time is released, and the buyer pays any cancellation fee.',
        '如对方已登记发货，须先由其确认；否则将释放设备时段，需求方按条款承担取消费。',
      ),
    },
    [Action.SUBMIT_FIRST_ARTICLE]: {
      hint: t(
        'Add a photo or a measuring report. Wait for the buyer’s approval before you make the rest.',
        '须附首件照片或检测报告。请在需求方确认后再批量加工。',
      ),
      files: 'required',
    },
    [Action.REMAKE]: {
      hint: t(
        'This accepts the remake, at your cost. If it cannot be made, it becomes a credit.',
        '选择补做即为接单，费用由本厂承担；如无法补做，将改为退款。',
      ),
    },
    [Action.REJECT_PARTS]: lot?.allowsWantedRemedy
      ? {
          hint: t(
            'The other pieces are accepted. The plant grants what you ask for, or objects.',
            '其余零件视为验收合格。工厂须按您的要求处理，或提出异议。',
          ),
        }
      : undefined,
    [Action.OBJECT]: {
      hint: t(
        'The buyer can concede; otherwise the operator rules. Losing costs at least as much as agreeing now.',
        '需求方可认可异议，否则由运营方裁定。异议不成立时，本厂承担的费用不低于现在认可。',
      ),
    },
    [Action.STOP_JOB]: isBuyer
      ? {
          hint: t(
            'Finished pieces are paid and go on, and the rest is planned again. If the plant may have finished more than it has reported, it states its count first.',
            '已完成的工件照常计费并继续流转，其余重新排产。如工厂可能有尚未报工的完成件，将先请其填报数量。',
          ),
        }
      : undefined,
  };
  return changes[action];
}
