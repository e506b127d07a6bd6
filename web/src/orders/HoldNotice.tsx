import { Alert, Button } from 'antd';
import type { ReactNode } from 'react';
import { useWrite } from '../api/useWrite';
import type { Booking } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useNow } from '../lib/clock';
import { ProblemAlert } from '../ui/ProblemAlert';
import { bookingService } from './api';
import { usePermissions } from './permissions';

/** A hold's countdown, and the button that confirms it. */
export function HoldNotice({ booking }: { booking: Booking }): ReactNode {
  const [t, now, { mayAct }] = [useT(), useNow(1000), usePermissions()];
  const confirm = useWrite((bookingId: string, requestId) => bookingService.confirmBooking({ bookingId, requestId }));
  const left = Math.max(0, Number(booking.holdExpiresAtS) - now);
  const parts = [left / 3600, (left / 60) % 60, left % 60].map((part) => `${Math.floor(part)}`.padStart(2, '0'));
  return (
    <>
      <Alert
        role="note"
        type="warning"
        showIcon
        title={
          <>
            {t('Time left to confirm: ', '剩余确认时间：')}
            <strong role="timer" className="figure">
              {parts.join(':')}
            </strong>
          </>
        }
        description={
          <div className="notice-body">
            {t('The date and price below are reserved until then.', '在此之前，以下交期和价格为您保留；逾期自动释放。')}
            {mayAct && (
              <Button
                type="primary"
                disabled={left === 0}
                loading={confirm.pending}
                onClick={() => confirm.run(booking.id)}
              >
                {t('Confirm order', '确认下单')}
              </Button>
            )}
          </div>
        }
      />
      <ProblemAlert problem={confirm.problem} style={{ margin: 0 }} />
    </>
  );
}
