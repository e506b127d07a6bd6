import { Alert } from 'antd';
import type { ReactNode } from 'react';
import type { OwnDelays } from '../../gen/millpool/v1/impact_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';

/** The own orders that a change would make late, or later. */
export function DelayedOrders({ delays: { total, newlyLate, orders } }: { delays: OwnDelays }): ReactNode {
  const t = useT();
  const format = useFormat();
  const unlisted = total - orders.length;

  return (
    <Alert
      type="warning"
      title={t(
        `Own orders that would be late or later: ${total}. On time until now: ${newlyLate}.`,
        `${total} 张自有订单将延期或进一步延期，其中 ${newlyLate} 张原本按期。`,
      )}
      description={
        <ul className="plant-displaced" tabIndex={0} aria-label={t('Delayed own orders', '受影响的自有订单')}>
          {orders.map(({ reference, part, dueS, completedBeforeS, completesAtS }) => (
            <li key={reference}>
              <b>{reference}</b> {joined(part, `${t('due', '交期')} ${format.dateTime(dueS)}`)}
              <br />
              {t('Completion', '计划完工')} {format.dateTime(completedBeforeS)} →{' '}
              {completesAtS ? format.dateTime(completesAtS) : t('unplanned', '无法排入')}
            </li>
          ))}
          {unlisted > 0 && <li>{t(`And ${unlisted} more`, `另有 ${unlisted} 张`)}</li>}
        </ul>
      }
    />
  );
}
