import { Button, Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import { usePerson } from '../../auth/session';
import { Role } from '../../gen/millpool/v1/admin_pb';
import { AccountKind, type Dispute, EntryKind } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { useMachineName } from '../../orders/api';
import { Facts } from '../../ui/Facts';
import { isCompany, useAccountName } from '../accounts';
import { useCharges } from '../api';
import { monthName, useStamp } from '../dates';
import { accountWords } from '../statement/words';
import { entryName, operationName, suppliesText } from './describe';
import { EvidenceFacts } from './EvidenceFacts';
import { CorrectionForm, DisputeForm, type LineProps, PaymentReversalForm } from './LineForms';
import { reversedEntries } from './totals';

const FORMS = { dispute: DisputeForm, correct: CorrectionForm, reverse: PaymentReversalForm };

interface Props extends LineProps {
  dispute?: Dispute;
  isReversed: boolean;
}

/** Everything about one line, and what the caller's role may do about it. */
export function LineDialog({ account, line, dispute, isReversed, onClose }: Props): ReactNode {
  const [t, format, stamp, { role }] = [useT(), useFormat(), useStamp(), usePerson()];
  const [accountName, machineName] = [useAccountName(), useMachineName()];
  const [form, setForm] = useState<keyof typeof FORMS>();
  const item = line.item!;
  const charges = useCharges(item.bookingId).data;
  if (form) {
    const Form = FORMS[form];
    return <Form account={account} line={line} onClose={onClose} />;
  }
  // The reversal may be in a later month than the lines on the page.
  const stands = !isReversed && !reversedEntries(charges?.lines ?? []).has(line.entryId);
  const [isOperator, isMachining] = [role === Role.OPERATOR, item.kind === EntryKind.MACHINING];
  const words = accountWords(account.kind, t);
  const money = (fen: bigint): string => (fen ? format.money(fen) : '');
  const actions = stands && (
    <div className="row row-end">
      {isMachining && item.evidence && charges?.correctable && (isOperator || role === Role.MEMBER) && (
        <Button onClick={() => setForm('correct')}>{t('Correct the times', '更正工时')}</Button>
      )}
      {isOperator && item.kind === EntryKind.PAYMENT && account.kind !== AccountKind.BANK && (
        <Button danger onClick={() => setForm('reverse')}>
          {t('Reverse payment', '冲销收付款')}
        </Button>
      )}
      {role !== Role.AUDITOR && isCompany(account) && !dispute && (
        <Button onClick={() => setForm('dispute')}>
          {isOperator ? t('Dispute on their behalf', '代为登记异议') : t('Dispute', '提出异议')}
        </Button>
      )}
    </div>
  );
  return (
    <Modal
      open
      centered
      styles={{ title: { paddingRight: 24 } }}
      title={joined(entryName(item.kind, line.detail, t), t(`entry ${line.entryId}`, `凭证号 ${line.entryId}`))}
      footer={actions || null}
      onCancel={onClose}
    >
      <div className="stack">
        <Facts
          items={[
            [t('Status', '状态'), !stands && t('Reversed', '已冲销')],
            [t('Posted', '入账时间'), stamp(line.postedAtS)],
            [t('Value date', '到账日期'), item.valueDate],
            [t('Billing month', '账期'), monthName(line.month, t)],
            [
              item.bookingId ? t('Order', '订单') : t('Bank reference', '银行流水号'),
              joined(item.reference, item.bookingId, operationName(item, t)),
            ],
            [
              t('Buyer', '需求方'),
              account.kind !== AccountKind.BUYER && accountName({ kind: AccountKind.BUYER, id: item.buyerId }),
            ],
            [
              t('Member', '成员企业'),
              account.kind !== AccountKind.MEMBER && accountName({ kind: AccountKind.MEMBER, id: item.memberId }),
            ],
            [t('Machine', '设备'), machineName(item.machineId)],
            [t('Delay', '延期时长'), item.lateS > 0 && format.duration(item.lateS)],
            [t('Refers to entry', '原凭证号'), item.refersTo > 0 && `${item.refersTo}`],
            [t('VAT', '税额'), money(line.taxFen)],
            [t('Alliance fee', '联盟服务费'), money(line.feeFen)],
            [line.paidFen ? words.paid : words.amount, <strong>{format.money(line.paidFen || line.amountFen)}</strong>],
            [t('Note', '备注'), joined(suppliesText(line.detail, t, format), (line.detail ?? item).note)],
            [t('Dispute', '异议原因'), dispute?.reason],
            [t('Decision', '处理意见'), dispute?.resolution],
          ]}
        />
        {[EntryKind.SCRAP_CREDIT, EntryKind.LOST_LOT_CREDIT].includes(item.kind) && (
          <p className="billing-note">
            {t(
              'The member that scrapped the pieces refunds their earlier operations and transport to the buyer.',
              '报废件的前道工序加工费和运费，由造成报废的企业退还需求方。',
            )}
          </p>
        )}
        {isMachining && item.evidence && <EvidenceFacts item={item} detail={line.detail} evidence={item.evidence} />}
      </div>
    </Modal>
  );
}
