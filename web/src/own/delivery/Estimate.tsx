import { Alert, Button } from 'antd';
import type { ReactNode } from 'react';
import type {
  EstimateOwnDeliveryResponse,
  OwnPackageOvertime,
  OwnSoonerDelivery,
} from '../../gen/millpool/v1/own_work_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { Notes } from '../../orders/Notes';
import { DelayedOrders } from '../../plant/common/DelayedOrders';
import { period } from '../../plant/common/period';
import { HOUR_S } from '../../plant/common/time';
import { useZone } from '../../plant/plants/chosen';
import { Fold } from '../../ui/Fold';
import { OPEN_ROWS_MAX } from '../draft/tables';

function Overtime({ overtime }: { overtime: OwnPackageOvertime[] }): ReactNode {
  const t = useT();
  const format = useFormat();
  const zone = useZone();
  const totalS = overtime.reduce((sum, { window }) => sum + Number(window!.endS - window!.startS), 0);
  const hours = format.number(totalS / HOUR_S, 1);

  return (
    <Fold title={t(`Needs ${hours} h of overtime`, `需加班 ${hours} 小时`)} isOpen={overtime.length <= OPEN_ROWS_MAX}>
      {overtime.map(({ machineName, window }, index) => (
        <div key={index}>{joined(machineName, period(format, window!, zone))}</div>
      ))}
    </Fold>
  );
}

function DateCard({ title, onAdd, children }: { title: string; onAdd(): void; children: ReactNode }): ReactNode {
  const t = useT();
  return (
    <section className="own-step own-package" aria-label={title}>
      <div className="plant-head">
        <h3>{title}</h3>
        <Button onClick={onAdd}>{t('Add this order', '按此添加订单')}</Button>
      </div>
      {children}
    </section>
  );
}

interface Props {
  estimate: EstimateOwnDeliveryResponse;
  onAdd(sooner?: OwnSoonerDelivery): void;
}

/** The date that harms no other order, and then the sooner ones. */
export function Estimate({ estimate: { completesAtS, basedOn, sooner, notes }, onAdd }: Props): ReactNode {
  const t = useT();
  const format = useFormat();

  return (
    <div className="stack own-preview">
      {completesAtS > 0n ? (
        <DateCard title={t('Complete on ', '可完工：') + format.dateTime(completesAtS)} onAdd={() => onAdd()}>
          {t('No other order becomes late or later.', '不影响其他订单的交期。')}
        </DateCard>
      ) : (
        <Alert
          type="warning"
          showIcon
          title={t(
            'It does not fit into the next 180 days without delaying other orders.',
            '在不影响其他订单的前提下，今后 180 天内排不下。',
          )}
        />
      )}
      <Notes notes={notes} />
      {sooner.map((option, index) => (
        <DateCard
          key={index}
          title={t('Sooner: ', '可提前到：') + format.dateTime(option.completesAtS)}
          onAdd={() => onAdd(option)}
        >
          {option.overtime.length > 0 && <Overtime overtime={option.overtime} />}
          {option.delays && option.delays.total > 0 && <DelayedOrders delays={option.delays} />}
        </DateCard>
      ))}
      <div className="muted">
        {t(
          `The route and times are those of ${basedOn}. No time is reserved.`,
          `工艺路线和工时参照订单 ${basedOn}。试算不会预留设备时间。`,
        )}
      </div>
    </div>
  );
}
