import { Checkbox, Form, Radio } from 'antd';
import type { ReactNode } from 'react';
import { useAccountName } from '../../billing/accounts';
import { billingService } from '../../billing/api';
import { useStamp } from '../../billing/dates';
import { Answer } from '../../billing/Disputes';
import { AmountField, ReasonField } from '../../billing/fields';
import { EvidenceFacts } from '../../billing/lines/EvidenceFacts';
import { LineBox } from '../../billing/lines/LineForms';
import { AccountKind, type Dispute } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { yuan } from '../../lib/units';
import { FormDialog } from '../../ui/FormDialog';
import { useConfirmation } from '../../ui/useConfirmation';

interface Values {
  isUpheld: boolean;
  credit?: string;
  fromAlliance?: boolean;
  resolution: string;
}

export function ResolveDialog({ dispute, onClose }: { dispute: Dispute; onClose: () => void }): ReactNode {
  const [t, accountName, [form]] = [useT(), useAccountName(), Form.useForm<Values>()];
  const [account, line] = [dispute.account!, dispute.line!];
  const isUpheld = Form.useWatch('isUpheld', form) ?? true;
  const [confirmable, question] = useConfirmation();
  const [stamp, now] = [useStamp(), useNow(30_000)];
  const isEarly = !dispute.answeredAtS && dispute.answerByS > now;
  const isCharge = account.kind === AccountKind.BUYER && line.amountFen > 0;
  return (
    <FormDialog
      form={form}
      title={t('Resolve the dispute', '处理异议')}
      action={isUpheld ? t('Post credit', '确认调整') : t('Reject dispute', '驳回异议')}
      initialValues={{ isUpheld: true }}
      send={({ isUpheld, credit = '', ...rest }, requestId) => {
        const creditFen = isUpheld ? BigInt(yuan(t).read(credit)) : 0n;
        return confirmable(requestId, (attempt) =>
          billingService.resolveDispute({ ...attempt, account, entryId: line.entryId, creditFen, ...rest }),
        );
      }}
      fieldOf={({ field }) => ({ credit_fen: 'credit', resolution: 'resolution' })[field]}
      onClose={onClose}
    >
      <LineBox line={line} />
      {line.item?.evidence && (
        <details>
          <summary>{t('Show the evidence', '查看计费依据')}</summary>
          <EvidenceFacts detail={dispute.line!.detail} item={line.item} evidence={line.item.evidence} />
        </details>
      )}
      <p className="billing-text">
        <strong>{accountName(account)}</strong>
        {t(': ', '：')}
        {dispute.reason}
      </p>
      {isEarly ? (
        <Form.Item
          name="rulesEarly"
          valuePropName="checked"
          extra={t(
            `${dispute.respondentName} can answer until ${stamp(dispute.answerByS)}.`,
            `${dispute.respondentName}可在 ${stamp(dispute.answerByS)} 前答复。`,
          )}
          rules={[
            {
              required: true,
              type: 'enum',
              enum: [true],
              message: t('Wait for the answer, or tick this.', '请等待答复，或勾选此项。'),
            },
          ]}
        >
          <Checkbox>{t('Rule without the member’s answer', '不等成员企业答复，直接裁定')}</Checkbox>
        </Form.Item>
      ) : (
        <Answer dispute={dispute} />
      )}
      {question}
      <Form.Item name="isUpheld">
        <Radio.Group
          aria-label={t('Decision', '处理结果')}
          options={[
            { value: true, label: t('Grant a credit', '同意调整') },
            { value: false, label: t('Reject', '驳回') },
          ]}
        />
      </Form.Item>
      {isUpheld && (
        <>
          <AmountField
            name="credit"
            label={t('Amount credited', account.kind === AccountKind.BUYER ? '减免金额' : '补偿金额')}
          />
          {isCharge ? (
            <Form.Item
              name="fromAlliance"
              valuePropName="checked"
              extra={t('Otherwise it comes from those who earned the charge.', '不勾选则从该笔费用的收款方扣回。')}
            >
              <Checkbox>{t('The alliance bears it', '由联盟承担')}</Checkbox>
            </Form.Item>
          ) : (
            <p className="muted">{t('The alliance bears this credit.', '该金额由联盟承担。')}</p>
          )}
        </>
      )}
      <ReasonField
        name="resolution"
        label={t('Explanation', '处理意见')}
        help={t('The parties see it. A mistaken ruling can be taken back.', '当事方可见。裁定有误时可以撤销。')}
      />
    </FormDialog>
  );
}
