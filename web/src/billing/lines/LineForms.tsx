/** The changes that start from a line. */

import type { ReactNode } from 'react';
import type { StatementLine } from '../../gen/millpool/v1/billing_pb';
import { useT } from '../../i18n';
import { scaled } from '../../lib/units';
import { FormDialog } from '../../ui/FormDialog';
import { NumberField } from '../../ui/NumberField';
import type { AccountRef } from '../accounts';
import { Amount } from '../Amount';
import { billingService } from '../api';
import { ReasonField } from '../fields';
import { ItemSummary } from './ItemSummary';

export interface LineProps {
  account: AccountRef;
  line: StatementLine;
  onClose: () => void;
}

const USAGE_MAX_S = 366 * 86_400;

export function LineBox({ line }: { line: StatementLine }): ReactNode {
  return (
    <div className="billing-box">
      <ItemSummary item={line.item!} detail={line.detail}>
        <strong>
          <Amount fen={line.amountFen || line.paidFen} />
        </strong>
      </ItemSummary>
    </div>
  );
}

export function DisputeForm({ account, line, onClose }: LineProps): ReactNode {
  const t = useT();
  return (
    <FormDialog
      title={t('Dispute this line', '对本笔提出异议')}
      action={t('Send dispute', '提交异议')}
      send={({ reason }: { reason: string }, requestId) =>
        billingService.openDispute({ requestId, account, entryId: line.entryId, reason })
      }
      fieldOf={({ field }) => (field === 'reason' ? field : undefined)}
      onClose={onClose}
    >
      <LineBox line={line} />
      <ReasonField
        name="reason"
        label={t('What is wrong?', '异议原因')}
        help={t(
          'A line can be disputed once. It stands until the operator decides, and any credit is posted in the open month.',
          '每笔只能提出一次异议。运营方处理前金额不变；如有调整，计入未结账的当期。',
        )}
      />
    </FormDialog>
  );
}

export function CorrectionForm({ line, onClose }: LineProps): ReactNode {
  const t = useT();
  const { bookingId, lot, operation, evidence } = line.item!;
  const unit = scaled(t('min', '分钟'), 60);
  return (
    <FormDialog
      title={t('Correct the times', '更正工时')}
      action={t('Post correction', '冲销并重新计费')}
      initialValues={{ setup: unit.show(Number(evidence?.setupS)), run: unit.show(Number(evidence?.runS)) }}
      send={({ setup, run, reason }: Record<'setup' | 'run' | 'reason', string>, requestId) => {
        const times = { setupS: BigInt(unit.read(setup)), runS: BigInt(unit.read(run)) };
        return billingService.correctUsage({ requestId, bookingId, lot, operation, reason, ...times });
      }}
      fieldOf={({ field }) => ({ setup_s: 'setup', run_s: 'run', reason: 'reason' })[field]}
      onClose={onClose}
    >
      <LineBox line={line} />
      <NumberField name="setup" field={{ label: t('Setup time', '调机工时'), unit, max: USAGE_MAX_S }} />
      <NumberField name="run" field={{ label: t('Run time', '加工工时'), unit, max: USAGE_MAX_S }} />
      <ReasonField
        name="reason"
        label={t('Reason', '更正原因')}
        help={t(
          'The buyer sees it. The charge is reversed and posted again in the open month, within the promised price.',
          '需求方可见。原费用将在未结账的当期红字冲销并重新计费，总额不超过承诺价。',
        )}
      />
    </FormDialog>
  );
}

export function PaymentReversalForm({ account, line, onClose }: LineProps): ReactNode {
  const t = useT();
  return (
    <FormDialog
      danger
      title={t('Reverse this payment?', '冲销这笔收付款？')}
      action={t('Reverse payment', '冲销收付款')}
      send={({ reason }: { reason: string }, requestId) =>
        billingService.reversePayment({ requestId, account, reference: line.item!.reference, reason })
      }
      fieldOf={({ field }) => (field === 'reason' ? field : undefined)}
      onClose={onClose}
    >
      <LineBox line={line} />
      <ReasonField
        name="reason"
        label={t('Reason', '冲销原因')}
        help={t(
          'Both entries stay on record. The bank reference can then be used again.',
          '原凭证和冲销凭证均会保留；冲销后，该银行流水号可重新登记。',
        )}
      />
    </FormDialog>
  );
}
