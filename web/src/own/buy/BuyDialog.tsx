import { useMutation } from '@tanstack/react-query';
import { Alert, Button, Form } from 'antd';
import { type ReactNode, useState } from 'react';
import { problemOf } from '../../api/problem';
import { usePlantLimit } from '../../auth/rights';
import { useCompany } from '../../fulfilment/api';
import type { OwnOrderView, OwnPurchase } from '../../gen/millpool/v1/own_work_pb';
import { useT } from '../../i18n';
import { Dialog } from '../../plant/common/Dialog';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { type Board, ownWorkService } from '../api';
import { BookingLink } from '../orders/OrderLink';
import { Checkout, type Quoted } from './Checkout';
import { initialValues, purchaseOf, type PurchaseValues } from './purchase';
import { PurchaseFields } from './PurchaseFields';

interface Props {
  view: OwnOrderView;
  board: Board;
  onClose(): void;
}

function Booked({ id, alias }: { id: string; alias: string }): ReactNode {
  const t = useT();
  return (
    <Alert
      type="success"
      showIcon
      title={
        <>
          {t('Booked as', '已下单，订单号')} <BookingLink id={id} />
        </>
      }
      description={t(
        `The steps have left your machines, and later steps and orders now wait for these parts. Open the booking to see where the material goes, and to follow it. It is named ${alias}, so that your reference stays private.`,
        `这些工序已从本厂排产中移出，后续工序和订单改为等待这批零件。请打开该订单，查看发料去向并跟踪进度。为保密起见，该订单对外显示为 ${alias}。`,
      )}
    />
  );
}

function Purchase({ view, board, onClose }: Props): ReactNode {
  const [t, [form], { reference, dueS, plantId }] = [useT(), Form.useForm<PurchaseValues>(), view.order!];
  const address = useCompany().data?.company?.sites.find((site) => site.plantId === plantId)?.address;
  const [[quoted, setQuoted], [bookingId, setBookingId]] = [useState<Quoted>(), useState('')];
  const asking = useMutation({
    networkMode: 'always',
    mutationFn: (purchase: OwnPurchase) => ownWorkService.quoteOwnOrder({ purchase }),
    onSuccess: (quote, purchase) => setQuoted({ quote, purchase: { ...purchase, fromStep: quote.fromStep } }),
    onError: () => setQuoted(undefined),
  });
  const ask = (): void => asking.mutate(purchaseOf(reference, form.getFieldsValue(true) as PurchaseValues));
  if (bookingId) return <Booked id={bookingId} alias={view.id} />;
  return (
    <>
      <Form
        form={form}
        hidden={Boolean(quoted)}
        layout="vertical"
        requiredMark={false}
        initialValues={initialValues(view, board.machines)}
        onFinish={ask}
      >
        <PurchaseFields view={view} choosesEnd />
        {asking.error && <ProblemAlert problem={problemOf(asking.error)} />}
        <div className="plant-buttons">
          <Button onClick={onClose}>{t('Cancel', '取消')}</Button>
          <Button type="primary" htmlType="submit" loading={asking.isPending}>
            {t('Get a quote', '获取报价')}
          </Button>
        </div>
      </Form>
      {quoted && (
        <Checkout
          {...quoted}
          dueS={dueS}
          steps={view.steps}
          address={address}
          onBack={() => setQuoted(undefined)}
          onRequote={ask}
          onBooked={setBookingId}
        />
      )}
    </>
  );
}

function CannotBuy(): ReactNode {
  const t = useT();
  if (usePlantLimit()) {
    const title = t(
      'Your login is limited to one plant. Ask a planner of the whole company to buy this order.',
      '您的账号仅限本工厂，请联系企业的计划员或管理员办理外购。',
    );
    return <Alert type="info" showIcon title={title} />;
  }
  return (
    <Alert
      type="info"
      showIcon
      title={t('Your company has no buyer account yet.', '贵企业尚未开通下单账户。')}
      description={t(
        'Ask the alliance’s operator to choose “Let it buy too” for your company. You can then buy here with your present login.',
        '请联系联盟运营方为贵企业“开通下单”，之后用现有账号即可在这里外购。',
      )}
    />
  );
}

export default function BuyDialog(props: Props): ReactNode {
  const [t, { reference }] = [useT(), props.view.order!];
  return (
    <Dialog title={t(`Buy ${reference} from the pool`, `从联盟外购 ${reference}`)} width={700} onClose={props.onClose}>
      {props.board.canBuy ? <Purchase {...props} /> : <CannotBuy />}
    </Dialog>
  );
}
