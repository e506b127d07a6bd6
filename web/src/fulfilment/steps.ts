/** How each action is named and what its dialog asks for. The server decides which actions are possible. */

import {
  Action,
  type HeldReport,
  JobStage,
  type LotStatus,
  type PartTransfer,
  type PlantJob,
  type Rejection,
} from '../gen/millpool/v1/fulfilment_pb';
import { type Disagreement, DisagreementKind } from '../gen/millpool/v1/outcome_pb';
import type { Translate } from '../i18n';

/** What an action is about. A rejection or a held report comes with its job. */
export interface Subject {
  bookingId: string;
  job?: PlantJob;
  transfer?: PartTransfer;
  lot?: LotStatus;
  rejection?: Rejection;
  heldReport?: HeldReport;
  /** A settled claim about it, which is ruled on again. */
  claim?: Disagreement;
}

export function targetOf({ rejection, heldReport, lot, transfer, job }: Subject): { id: number; actions: Action[] } {
  return rejection ?? heldReport ?? lot ?? transfer ?? job ?? { id: 0, actions: [] };
}

/** The latest disagreement about the subject itself, open or settled. */
export function disagreementOf({
  claim,
  rejection,
  heldReport,
  lot,
  transfer,
  job,
}: Subject): Disagreement | undefined {
  if (claim) return claim;
  return heldReport || lot ? undefined : (rejection ?? transfer ?? job)?.disagreement;
}

export function isClaim({ kind }: Disagreement): boolean {
  return kind === DisagreementKind.DAMAGES || kind === DisagreementKind.SENT_EARLIER;
}

export function isContested(subject: Subject): boolean {
  return disagreementOf(subject)?.settledAtS === 0n;
}

export interface Step {
  label: string;
  /** Its consequence. */
  hint?: string;
  /** A reason is required, a message is required unless there are files, and a note is optional. */
  text?: 'reason' | 'message' | 'note';
  /** Reasons to choose with one tap. */
  reasons?: string[];
  files?: 'required' | 'optional';
  isDangerous?: boolean;
}

type Steps = Partial<Record<Action, Step>>;

function agreementSteps(t: Translate, subject: Subject | undefined): Steps {
  return {
    [Action.ACCEPT_JOB]: {
      label: t('Accept', '接单'),
      hint: t('The job stays with your plant, at these rates.', '接单后任务归本厂承制，单价随即锁定。'),
    },
    [Action.DECLINE_JOB]: {
      label: t('Decline', '拒单'),
      hint: t(
        'The job goes to another plant. The buyer sees your reason.',
        '任务将改排到其他工厂，需求方可看到拒单原因。',
      ),
      text: 'reason',
      reasons: [
        t('No capacity', '产能不足'),
        t('No suitable tooling', '缺少刀具工装'),
        t('Cannot hold the tolerance', '精度达不到'),
      ],
      isDangerous: true,
    },
    [Action.COUNTER]: {
      label: t('Counter', '议价'),
      hint: t(
        'Propose other times or another price. If the buyer refuses before you start, the job goes elsewhere.',
        '可提出新的工时或价格。开工前如需求方不同意，任务将改排到其他工厂。',
      ),
      text: 'reason',
    },
    [Action.APPROVE_COUNTER]: { label: t('Approve', '同意') },
    [Action.REFUSE_COUNTER]: {
      label: t('Refuse', '不同意'),
      hint:
        subject?.job?.stage === JobStage.RUNNING
          ? t(
              'The job keeps its price, unless the plant stops it: finished pieces are then paid, and the rest is planned again.',
              '任务维持原价；如工厂选择中止，已完成的工件照常计费，其余重新排产。',
            )
          : t('Another plant is tried.', '将尝试改排其他工厂。'),
      text: 'note',
      isDangerous: true,
    },
    [Action.FIX_PLANT]: {
      label: t('Fix this plant', '锁定工厂'),
      hint: t(
        'The plant gets the offer and the drawings now, and the plan no longer replaces it.',
        '立即向该工厂派单并开放图纸，排产优化不再更换工厂。',
      ),
    },
    [Action.ACKNOWLEDGE]: { label: t('Acknowledge', '确认知悉') },
    [Action.WAIT]: {
      label: t('Wait', '继续等待'),
      hint: t(
        'The order keeps its price and waits for a plant. It may be late.',
        '订单保持原价，等待工厂承接，完工时间可能推迟。',
      ),
    },
    [Action.PAY_MORE]: { label: t('Pay more', '同意加价') },
    [Action.COVER]: {
      label: t('Cover the difference', '联盟补差价'),
      hint: t('The alliance pays it. The buyer’s price stays.', '差价由联盟承担，需求方价格不变。'),
    },
    [Action.MESSAGE]: {
      label: t('Send message', '发送留言'),
      hint: t('Only the buyer and this plant’s company can read it.', '仅需求方和该工厂所属企业可见。'),
      text: 'message',
      files: 'optional',
    },
  };
}

function workSteps(t: Translate): Steps {
  return {
    [Action.SEND]: { label: t('Sent', '已发货') },
    [Action.RECEIVE]: { label: t('Received', '签收'), text: 'note', files: 'optional' },
    [Action.REPORT_MATERIAL_MISSING]: {
      label: t('Material missing', '来料未到'),
      hint: t(
        'If the pieces were reported as sent, the sender is asked to agree first. Otherwise your machine time is released, and the buyer pays any cancellation fee.',
        '如对方已登记发货，须先由其确认；否则将释放设备时段，需求方按条款承担取消费。',
      ),
      text: 'note',
      isDangerous: true,
    },
    [Action.WITHDRAW_REPORT]: {
      label: t('Withdraw last report', '撤回报工'),
      hint: t(
        'This takes back the job’s last start, pause, resumption or finish, with its charge. You can then report again.',
        '撤回本任务最近一次开工、暂停、继续加工或完工记录，并冲销相应费用，之后可重新报工。',
      ),
      text: 'note',
      isDangerous: true,
    },
    [Action.CONFIRM_REPORT]: {
      label: t('Confirm report', '确认属实'),
      hint: t('The report is applied and charged.', '该报工将生效并计费。'),
    },
    [Action.DISCARD_REPORT]: {
      label: t('Discard report', '作废报工'),
      hint: t('Nothing is charged for it.', '该报工不生效、不计费。'),
      isDangerous: true,
    },
  };
}

function qualitySteps(t: Translate): Steps {
  const defect: Partial<Step> = {
    text: 'reason',
    reasons: [t('Out of tolerance', '尺寸超差'), t('Surface finish', '粗糙度不合格'), t('Damaged', '磕碰划伤')],
    files: 'optional',
    isDangerous: true,
  };
  return {
    [Action.ATTACH_INSPECTION]: {
      label: t('Attach inspection report', '上传检验报告'),
      text: 'note',
      files: 'required',
    },
    [Action.SUBMIT_FIRST_ARTICLE]: {
      label: t('Submit first article', '提交首件'),
      hint: t(
        'Add a photo or a measuring report. Wait for the buyer’s approval before you make the rest.',
        '须附首件照片或检测报告。请在需求方确认后再批量加工。',
      ),
      text: 'note',
      files: 'required',
    },
    [Action.APPROVE_FIRST_ARTICLE]: {
      label: t('Approve first article', '首件合格'),
      hint: t('The plant then makes the rest.', '确认后工厂开始批量加工。'),
      text: 'note',
    },
    [Action.REJECT_FIRST_ARTICLE]: {
      ...defect,
      label: t('Reject first article', '首件不合格'),
      hint: t('The plant submits another.', '工厂须重新提交首件。'),
    },
    [Action.ACCEPT_PARTS]: {
      label: t('Accept parts', '验收合格'),
      hint: t('You cannot reject pieces of this lot afterwards.', '验收后不能再拒收本批零件。'),
    },
    [Action.REJECT_PARTS]: {
      ...defect,
      label: t('Reject pieces', '拒收'),
      hint: t(
        'The other pieces are accepted. The plant grants what you ask for, or objects.',
        '其余零件视为验收合格。工厂须按您的要求处理，或提出异议。',
      ),
    },
    [Action.REMAKE]: {
      label: t('Remake', '补做'),
      hint: t(
        'This accepts the remake, at your cost. If it cannot be made, it becomes a credit.',
        '选择补做即为接单，费用由本厂承担；如无法补做，将改为退款。',
      ),
      text: 'note',
    },
    [Action.CREDIT]: {
      label: t('Credit', '退款'),
      hint: t('The pieces are credited to the buyer at your cost.', '拒收件的费用退还需求方，由本厂承担。'),
      text: 'note',
    },
    [Action.OBJECT]: {
      label: t('Object', '提出异议'),
      hint: t(
        'The buyer can concede; otherwise the operator rules. Losing costs at least as much as agreeing now.',
        '需求方可认可异议，否则由运营方裁定。异议不成立时，本厂承担的费用不低于现在认可。',
      ),
      text: 'reason',
      files: 'optional',
    },
  };
}

function mishapSteps(t: Translate, subject: Subject | undefined, isBuyer: boolean): Steps {
  const isWithdrawal = subject?.rejection && !isContested(subject);
  return {
    [Action.REPORT_NOT_RECEIVED]: {
      label: t('Not received', '未收到货'),
      hint: t(
        'The sender is asked to agree. Otherwise the operator rules.',
        '将请发货方确认；双方不一致时由运营方裁定。',
      ),
      text: 'note',
      isDangerous: true,
    },
    [Action.CORRECT_COUNT]:
      subject?.job && !subject.transfer
        ? {
            label: t('Claim finished pieces', '申报已完成件'),
            hint: t(
              'For pieces that were finished but not reported when the order was cancelled. They are paid once the buyer agrees or the operator rules so.',
              '适用于订单取消时已完成但尚未报工的工件，经需求方认可或运营方裁定后计费。',
            ),
            text: 'note',
            files: 'optional',
          }
        : {
            label: t('Correct the count', '更正数量'),
            hint: t(
              'This replaces the number that you sent or signed for. The other side sees both.',
              '更正本方的发货或签收数量，对方可看到更正记录。',
            ),
            text: 'note',
          },
    [Action.REPORT_LOST]: {
      label: t('Report lost pieces', '登记丢失'),
      hint: t('Your company bears their cost.', '丢失件的损失由本企业承担。'),
      text: 'reason',
      isDangerous: true,
    },
    [Action.CONCEDE]: isWithdrawal
      ? {
          label: t('Withdraw rejection', '撤回拒收'),
          hint: t('You can then inspect the parts again.', '撤回后可重新验收。'),
          text: 'note',
        }
      : {
          label: t('Concede', '认可对方'),
          hint: t('The other side’s record then applies.', '认可后以对方的记录为准。'),
          text: 'note',
        },
    [Action.RULE]: {
      label: subject && !isContested(subject) ? t('Rule again', '重新裁定') : t('Rule', '裁定'),
      hint: t('Both sides see your reason. A later ruling can correct it.', '双方均可看到裁定理由；如有误可重新裁定。'),
      text: 'reason',
    },
    [Action.STOP_JOB]: {
      label: t('Stop the job', '中止任务'),
      hint: isBuyer
        ? t(
            'Finished pieces are paid and go on, and the rest is planned again. If the plant may have finished more than it has reported, it states its count first.',
            '已完成的工件照常计费并继续流转，其余重新排产。如工厂可能有尚未报工的完成件，将先请其填报数量。',
          )
        : t(
            'Finished pieces are paid and go on. The rest is planned again.',
            '已完成的工件照常计费并继续流转，其余重新排产。',
          ),
      text: 'reason',
      isDangerous: true,
    },
    [Action.DROP_REMAKE]: {
      label: t('Drop the remake', '取消补做'),
      hint: t(
        'Only the remake is cancelled. You do not pay for the pieces that it replaces.',
        '仅取消补做，订单其余部分不变；原不合格件或丢失件仍不计费。',
      ),
      text: 'note',
      isDangerous: true,
    },
    [Action.REQUEST_RETURN]: {
      label: t('Return the pieces', '退回拒收件'),
      hint: t('The buyer sends the rejected pieces back, with a delivery note.', '由需求方凭送货单将拒收件退回工厂。'),
      text: 'note',
    },
    [Action.NAME_PROCESSOR]: {
      label: t('Name the processor', '登记外协厂'),
      hint: t('Its name and address go on the delivery notes.', '外协厂的名称和地址将显示在送货单上。'),
    },
  };
}

function claimSteps(t: Translate, subject: Subject | undefined): Steps {
  const steps: Steps = {
    [Action.CLAIM_DAMAGES]: {
      label: t('Claim damages', '索赔'),
      hint: t(
        'No money moves until the other side agrees or the operator rules.',
        '经对方认可或运营方裁定后才会入账。',
      ),
      text: 'reason',
      files: 'optional',
    },
    [Action.BACKDATE_SENDING]: {
      label: t('It left earlier', '补报发货时间'),
      hint: t(
        'Once the receiver or the operator confirms it, the time since then is no longer your delay.',
        '经收货方或运营方确认后，此后的时间不再计为本方延误。',
      ),
      text: 'note',
      files: 'optional',
    },
    [Action.FINISH_REST]: {
      label: t('Finish the late pieces', '补报完工'),
      hint: t(
        'For pieces that arrived after your finish. They rejoin their lot and are paid. Until then they count as your scrap.',
        '适用于完工后才到的工件。补报后并入原批次并计费；补报前暂按本厂报废计。',
      ),
    },
  };

  const claim = subject && disagreementOf(subject);
  if (!claim || !isClaim(claim)) return steps;

  steps[Action.CONCEDE] = {
    label: claim.isOwnClaim ? t('Withdraw the claim', '撤回申请') : t('Grant the claim', '同意申请'),
    text: 'note',
  };
  if (claim.kind === DisagreementKind.SENT_EARLIER)
    steps[Action.RULE] = {
      label: t('Rule', '裁定'),
      hint: t('Both sides see your reason. This ruling is final.', '双方均可看到裁定理由，裁定后不能更改。'),
      text: 'reason',
    };
  return steps;
}

/** Undefined for an action without a button, and for one from a later release. */
export function stepOf(action: Action, t: Translate, subject?: Subject, isBuyer = false): Step | undefined {
  return (
    agreementSteps(t, subject)[action] ??
    workSteps(t)[action] ??
    qualitySteps(t)[action] ??
    claimSteps(t, subject)[action] ??
    mishapSteps(t, subject, isBuyer)[action]
  );
}
