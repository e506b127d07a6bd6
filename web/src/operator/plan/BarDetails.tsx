import { useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import type { Bar, Row } from '../../gantt/model';
import { STATES } from '../../gantt/palette';
import { pauseText } from '../../gantt/pauses';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { bookingService, namer, useBuyers } from '../data';
import { operationName, period } from './describe';

export function BarTip({ bar, row }: { bar: Bar; row: Row }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const changeover = format.duration(bar.changeoverS);
  return (
    <>
      <strong>
        {bar.labels[0]} · {operationName(bar, t)}
      </strong>
      <div>
        {row.plantName} · {row.name}
      </div>
      <div>{period(bar, t)}</div>
      <div>
        {joined(
          STATES[bar.state].name(t),
          bar.changeoverS > 0 && t(`${changeover} changeover`, `换型 ${changeover}`),
          pauseText(bar, t),
        )}
      </div>
    </>
  );
}

export function Selection({ bar, row, onClear }: { bar: Bar; row: Row; onClear: () => void }): ReactNode {
  const [t, format, buyerName] = [useT(), useFormat(), namer(useBuyers().data)];
  const booking = useQuery({
    queryKey: ['operator', 'booking', bar.bookingId],
    queryFn: () => bookingService.getBooking({ bookingId: bar.bookingId }),
  }).data?.booking;
  const promised = format.dateTime(booking?.promise?.byS ?? 0);
  const terms = booking && joined(buyerName(booking.buyer), t(`promised by ${promised}`, `承诺交期 ${promised}`));

  return (
    <div className="gantt-selection">
      <div>
        <strong>{joined(bar.labels[0], terms)}</strong>
        <div>
          {joined(
            operationName(bar, t),
            row.plantName,
            row.name,
            period(bar, t),
            pauseText(bar, t),
            STATES[bar.state].name(t),
          )}
        </div>
      </div>
      <Link to={`/orders/${bar.bookingId}`}>{t('Open booking', '查看订单')}</Link>
      <Button size="small" onClick={onClear}>
        {t('Clear selection', '取消选择')}
      </Button>
    </div>
  );
}
