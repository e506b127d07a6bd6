import { useQuery } from '@tanstack/react-query';
import { Alert, Button } from 'antd';
import type { ReactNode } from 'react';
import { clientOf } from '../api/client';
import { useWrite } from '../api/useWrite';
import { AmendmentService, ShortDeliveryChoice } from '../gen/millpool/v1/amendment_pb';
import type { Booking } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { ProblemAlert } from '../ui/ProblemAlert';
import { usePermissions } from './permissions';

const amendmentService = clientOf(AmendmentService);

/** The choice between accepting fewer pieces and having the rest remade. */
export function ShortDelivery({ booking }: { booking: Booking }): ReactNode {
  const [t, format, { mayAct }] = [useT(), useFormat(), usePermissions()];
  const bookingId = booking.id;
  const remake = useQuery({
    queryKey: ['remake-preview', bookingId],
    queryFn: () =>
      amendmentService.resolveShortDelivery({ bookingId, choice: ShortDeliveryChoice.REMAKE, preview: true }),
    enabled: mayAct,
  });
  const resolve = useWrite((choice: ShortDeliveryChoice, requestId) =>
    amendmentService.resolveShortDelivery({ bookingId, choice, requestId }),
  );
  const [good, ordered] = [booking.delivery!.piecesGood, booking.order!.quantity];
  const amount = format.money(booking.delivery!.amountDueFen);
  const remade = remake.data?.booking;
  // The order keeps its promise, so that says nothing about the remake.
  const remadeBy = remade && format.dateTime(remade.completesAtS);
  return (
    <>
      <Alert
        type="warning"
        showIcon
        title={t(`Only ${good} of ${ordered} pieces are good`, `订购 ${ordered} 件，合格 ${good} 件`)}
        description={
          <div className="notice-body">
            <span>
              {t(
                `Accept them for at most ${amount}, or have the rest remade at the promised price.`,
                `可接收合格件（费用不超过 ${amount}），或按原价补做不足的数量。`,
              )}{' '}
              {remadeBy && t(`A remake would be done by ${remadeBy}.`, `补做可于 ${remadeBy} 前完成。`)}
            </span>
            {mayAct && (
              <div className="row">
                <Button disabled={resolve.pending} onClick={() => resolve.run(ShortDeliveryChoice.ACCEPT)}>
                  {t(`Accept ${good}`, `接收 ${good} 件`)}
                </Button>
                <Button
                  type="primary"
                  disabled={resolve.pending}
                  onClick={() => resolve.run(ShortDeliveryChoice.REMAKE)}
                >
                  {t(`Remake ${ordered - good}`, `补做 ${ordered - good} 件`)}
                </Button>
              </div>
            )}
          </div>
        }
      />
      <ProblemAlert problem={resolve.problem} style={{ margin: 0 }} />
    </>
  );
}
