/** Asks the operator of an upgraded alliance to turn on the rules for fair outcomes. */

import { Alert, Button } from 'antd';
import type { ReactNode } from 'react';
import { type Translate, useT } from '../../i18n';
import { useOpenDialog } from '../../ui/DialogHost';
import { FormDialog } from '../../ui/FormDialog';
import { notify } from '../../ui/Notice';
import { adminService, useLacksFairOutcomes } from '../data';

export function fairOutcomesText(t: Translate): string {
  return t(
    'One company’s word no longer moves another’s money. Turning this on carries open bookings over.',
    '任何一方都不能单凭自己的记录让对方承担费用。启用后，进行中的订单将一并转入新规则。',
  );
}

async function turnOn(requestId: string): Promise<object> {
  const policy = (await adminService.getPolicy({})).policy!;
  // A repeated attempt may find that the first one succeeded.
  if (policy.fulfilment?.fairOutcomes) return policy;
  return adminService.putPolicy({
    requestId,
    policy: { ...policy, fulfilment: { ...policy.fulfilment!, fairOutcomes: true } },
    expectedRevision: policy.revision,
  });
}

function TurnOnDialog({ onClose }: { onClose(): void }): ReactNode {
  const t = useT();
  const changes = [
    t('Pieces are counted at every handover, and a count can be corrected.', '每次交接都记录件数，填错可以更正。'),
    t(
      'When two records differ, either side can concede; otherwise you rule.',
      '双方记录不一致时，任一方可认可对方，否则由您裁定。',
    ),
    t('Late credits are shared by whoever kept the lot waiting.', '延期赔偿由造成延误的各方按时长分摊。'),
    t(
      'A running job can be stopped, and nobody gains by backing out.',
      '加工中的任务可以中止，任何一方都不会因退出而获利。',
    ),
    t('A remake has its own date, and the order keeps its promise.', '补做单独承诺交期，原订单的承诺不变。'),
  ];
  return (
    <FormDialog
      title={t('Turn on fair outcomes?', '启用公平处理规则？')}
      action={t('Turn on', '启用')}
      send={(_, requestId) => turnOn(requestId)}
      onDone={() => {
        notify(t('Fair outcomes are on', '公平处理规则已启用'));
        onClose();
      }}
      onClose={onClose}
    >
      <p>{fairOutcomesText(t)}</p>
      <ul style={{ paddingLeft: 20 }}>
        {changes.map((change) => (
          <li key={change}>{change}</li>
        ))}
      </ul>
    </FormDialog>
  );
}

export function FairOutcomesPrompt(): ReactNode {
  const [t, open] = [useT(), useOpenDialog()];
  if (!useLacksFairOutcomes()) return null;
  return (
    <Alert
      type="info"
      showIcon
      title={t('New rules for when a job goes wrong are ready to turn on.', '处理订单异常的新规则尚未启用。')}
      action={
        <Button onClick={() => open((close) => <TurnOnDialog onClose={close} />)}>{t('Review', '查看并启用')}</Button>
      }
    />
  );
}
