import type { ReactNode } from 'react';
import type { Option } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';

/** What a buyer agrees to with an option that needs overtime. */
export function OvertimeNote({ option: { overtime, price } }: { option: Option }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  if (overtime.length === 0) return null;
  const time = format.duration(overtime.reduce((sum, { window }) => sum + window!.endS - window!.startS, 0n));
  const premium = format.money(price?.overtimeFen ?? 0);
  return (
    <span className="small-print">
      {t(
        `The price includes ${premium} for ${time} of overtime. It is owed once the overtime is firm, even if you cancel.`,
        `需加班 ${time}，价格已含加班费 ${premium}。加班一经确定，即使取消订单也须支付。`,
      )}
    </span>
  );
}
