import { Button, Modal } from 'antd';
import { lazy, type ReactNode, Suspense } from 'react';
import { useWrite } from '../api/useWrite';
import { fulfilmentService } from '../fulfilment/api';
import { Consequences, Previewed } from '../fulfilment/Consequences';
import { useStepPreview } from '../fulfilment/preview';
import { type Booking, BookingStatus } from '../gen/millpool/v1/booking_pb';
import { Cargo, type Fulfilment } from '../gen/millpool/v1/fulfilment_pb';
import { OvertimePayer } from '../gen/millpool/v1/overtime_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { useParam } from '../lib/useParam';
import { useOvertime } from '../overtime/api';
import { buyAgainPath } from '../purchase/paths';
import { LinkButton } from '../ui/LinkButton';
import { ProblemAlert } from '../ui/ProblemAlert';
import { bookingService } from './api';
import { DeliveryDialog } from './DeliveryDialog';
import { usePermissions } from './permissions';
import { hasBegun, isOpen } from './status';

const AmendDialog = lazy(() => import('./AmendDialog'));

/** The fee grows as the start comes closer. */
const FEE_REFRESH_MS = 5000;

interface Props {
  booking: Booking;
  /** Undefined while it loads. */
  fulfilment: Fulfilment | undefined;
}

function FirmPremium({ bookingId }: { bookingId: string }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const owed = useOvertime({ bookingId }).filter(
    ({ isFirm, isSettled, payer }) => isFirm && !isSettled && payer === OvertimePayer.BUYER,
  );
  if (owed.length === 0) return null;
  const premium = format.money(owed.reduce((sum, { premiumFen }) => sum + premiumFen, 0n));
  return (
    <p>{t(`The premium of ${premium} for firm overtime is still owed.`, `已确定的加班仍须支付加班费 ${premium}。`)}</p>
  );
}

function CancelDialog({ booking, onClose }: { booking: Booking; onClose: () => void }): ReactNode {
  const [t, { isBuyer }] = [useT(), usePermissions()];
  const cancel = useWrite((bookingId: string, requestId) => bookingService.cancelBooking({ bookingId, requestId }));
  const preview = useStepPreview(
    { bookingId: booking.id, previewCancellation: true },
    (request) => fulfilmentService.getFulfilment(request),
    FEE_REFRESH_MS,
  );

  return (
    <Modal
      open
      title={t('Cancel this order?', '确定取消订单？')}
      okText={t('Cancel order', '取消订单')}
      cancelText={t('Keep order', '保留订单')}
      okButtonProps={{
        danger: true,
        loading: cancel.pending,
        disabled: preview.blocks,
      }}
      onOk={async () => (await cancel.run(booking.id)) && onClose()}
      onCancel={onClose}
    >
      <p>
        {t(
          'Its machine time goes back to the pool. This cannot be undone.',
          '取消后，已占用的设备时段将被释放，且无法恢复。',
        )}{' '}
        {hasBegun(booking) && t('Work and trips that are done stay charged.', '已完成的加工和运输照常计费。')}
      </p>
      <FirmPremium bookingId={booking.id} />
      <Previewed preview={preview}>
        {({ consequences }) =>
          isBuyer && consequences.every(({ lines }) => lines.length === 0) ? (
            t('There is no cancellation fee.', '本次取消免费。')
          ) : (
            <Consequences consequences={consequences} posted={t('Cancelling now costs', '现在取消需支付')} />
          )
        }
      </Previewed>
      <ProblemAlert problem={cancel.problem} />
    </Modal>
  );
}

/** Buy again, amend and cancel, as far as the role and the order's status allow. */
export function OrderActions({ booking, fulfilment }: Props): ReactNode {
  const [t, { isBuyer, mayAct }] = [useT(), usePermissions()];
  const [dialog, setDialog] = useParam('dialog');
  const close = (): void => setDialog(undefined);
  const isSlot = Boolean(booking.order?.options?.slot);
  const mayRedirect =
    mayAct &&
    booking.status === BookingStatus.COMPLETED &&
    fulfilment?.transfers.some(({ cargo, sentAtS, receivedAtS }) => cargo === Cargo.PARTS && !sentAtS && !receivedAtS);

  return (
    <>
      {isBuyer && mayAct && !isSlot && (
        <LinkButton to={buyAgainPath(booking.id)}>{t('Buy again', '再次采购')}</LinkButton>
      )}
      {mayAct && isOpen(booking) && (
        <>
          {!isSlot && <Button onClick={() => setDialog('amend')}>{t('Amend', '修改订单')}</Button>}
          <Button danger onClick={() => setDialog('cancel')}>
            {t('Cancel order', '取消订单')}
          </Button>
        </>
      )}
      {mayRedirect && <Button onClick={() => setDialog('delivery')}>{t('Change delivery', '修改收货信息')}</Button>}
      {mayAct && dialog === 'delivery' && <DeliveryDialog booking={booking} onClose={close} />}
      <Suspense>{mayAct && dialog === 'amend' && <AmendDialog booking={booking} onClose={close} />}</Suspense>
      {mayAct && dialog === 'cancel' && <CancelDialog booking={booking} onClose={close} />}
    </>
  );
}
