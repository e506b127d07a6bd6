import { Form, Input, Radio } from 'antd';
import { type ChangeEvent, type ReactNode, use } from 'react';
import { Action, Arranger, type Fulfilment, type PartTransfer } from '../gen/millpool/v1/fulfilment_pb';
import { type Disagreement, DisagreementKind } from '../gen/millpool/v1/outcome_pb';
import { useT } from '../i18n';
import { browserZone, DefaultZone, useFormat } from '../lib/format';
import { AMOUNT_MAX_FEN, yuan } from '../lib/units';
import { usePermissions } from '../orders/permissions';
import { secondsOf } from '../plant/common/time';
import { NumberField } from '../ui/NumberField';
import { Events } from './Events';

export function DamagesField(): ReactNode {
  const t = useT();
  const { isBuyer } = usePermissions();
  const help = isBuyer
    ? t('The value of your own material that was lost or spoiled, with VAT.', '丢失或报废的自备材料的价值（含税）。')
    : t('What the wrong count has cost your company.', '因数量有误给本企业造成的损失。');

  return (
    <NumberField
      name="amount"
      isRequired
      field={{ label: t('Claimed amount', '索赔金额'), help, unit: yuan(t), min: 1, max: AMOUNT_MAX_FEN }}
    />
  );
}

export function SentAtField({ transfer: { sentAtS } }: { transfer: PartTransfer }): ReactNode {
  const t = useT();
  const zone = use(DefaultZone) ?? browserZone;
  const recorded = useFormat().dateTime(sentAtS);
  const message = t(`Enter a time before ${recorded}.`, `请填写早于 ${recorded} 的时间。`);

  // The input keeps its own text, and the form gets the seconds.
  return (
    <Form.Item
      name="sentAtS"
      label={t('When it really left', '实际发货时间')}
      getValueProps={() => ({})}
      getValueFromEvent={({ target }: ChangeEvent<HTMLInputElement>) => secondsOf(target.value, zone)}
      rules={[{ required: true, type: 'number', max: Number(sentAtS) - 1, message }]}
    >
      <Input type="datetime-local" max="2199-12-31T23:59" />
    </Form.Item>
  );
}

function RulingFields({ claim }: { claim: Disagreement }): ReactNode {
  const t = useT();
  if (claim.kind === DisagreementKind.SENT_EARLIER) {
    const options = [
      { value: '1', label: t('Confirm the time', '认定该发货时间') },
      { value: '0', label: t('Refuse it', '驳回') },
    ];
    return (
      <Form.Item
        name="count"
        label={t('Your ruling', '裁定结果')}
        rules={[{ required: true, message: t('Choose one.', '请选择。') }]}
      >
        <Radio.Group options={options} />
      </Form.Item>
    );
  }

  const award = {
    label: t('Awarded amount', '赔偿金额'),
    help: t('0 refuses the claim.', '填 0 表示驳回。'),
    unit: yuan(t),
    max: Number(claim.claimedFen),
  };
  const payers = [
    { value: Arranger.UNSPECIFIED, label: t('The party claimed from', '被索赔方') },
    { value: Arranger.ALLIANCE, label: t('The alliance', '联盟') },
  ];
  return (
    <>
      <NumberField name="award" isRequired field={award} />
      <Form.Item name="liable" label={t('Who pays', '承担方')}>
        <Radio.Group options={payers} />
      </Form.Item>
    </>
  );
}

/** The reason and files that a claim was made with. Its event has no `action`, so its time identifies it. */
export function Grounds({
  of,
  fulfilment: { bookingId, timeline },
}: {
  of: Disagreement;
  fulfilment: Fulfilment;
}): ReactNode {
  const events = timeline.filter(({ subjectId, atS }) => subjectId === of.subjectId && atS === of.openedAtS);
  return <Events bookingId={bookingId} events={events} />;
}

interface Props {
  action: Action;
  claim: Disagreement;
  fulfilment: Fulfilment;
}

/** The claimant's reason and files, and for an operator the ruling. */
export function ClaimAnswerFields({ action, claim, fulfilment }: Props): ReactNode {
  return (
    <>
      <Grounds of={claim} fulfilment={fulfilment} />
      {action === Action.RULE && <RulingFields claim={claim} />}
    </>
  );
}
