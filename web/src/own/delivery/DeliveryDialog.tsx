import { useMutation } from '@tanstack/react-query';
import { AutoComplete, Button, Form, Input } from 'antd';
import type { ReactNode } from 'react';
import { clientOf } from '../../api/client';
import { problemOf } from '../../api/problem';
import { OwnDeliveryService, OwnOrderStatus, type OwnSoonerDelivery } from '../../gen/millpool/v1/own_work_pb';
import { useT } from '../../i18n';
import { Dialog } from '../../plant/common/Dialog';
import { required, rule } from '../../plant/common/fields';
import { isDate, midnight } from '../../plant/common/time';
import { usePlant } from '../../plant/plants/chosen';
import { useOpenDialog } from '../../ui/DialogHost';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { type Board, useOwnOrders } from '../api';
import { Amount } from '../form/fields';
import { OrderForm } from '../form/OrderForm';
import { UNITS } from '../form/units';
import { BEHIND } from '../status';
import { Estimate } from './Estimate';
import { proposalOf } from './proposal';

const deliveryService = clientOf(OwnDeliveryService, 'binary');
const ANY_STATUS = [...BEHIND, OwnOrderStatus.ON_TIME, OwnOrderStatus.HELD, OwnOrderStatus.DONE];
const NEW_QUESTION = { part: '', quantity: '', release: '' };

/** Suggests the parts of known orders. Form.Item supplies the props. */
function PartInput(control: { value?: string }): ReactNode {
  const { data } = useOwnOrders({
    plantId: usePlant().id,
    statuses: ANY_STATUS,
    search: control.value?.trim(),
    pageSize: 20,
  });
  const parts = new Set(data?.orders.map(({ order }) => order!.part || order!.reference));
  return <AutoComplete {...control} options={[...parts].map((value) => ({ value }))} />;
}

export function DeliveryDialog({ board, onClose }: { board: Board; onClose(): void }): ReactNode {
  const t = useT();
  const open = useOpenDialog();
  const { id: plantId, timeZone } = usePlant();
  const asking = useMutation({
    networkMode: 'always',
    mutationFn: ({ part, quantity, release }: typeof NEW_QUESTION) =>
      deliveryService.estimateOwnDelivery({
        plantId,
        part: part.trim(),
        quantity: UNITS.pieces.read(quantity),
        releaseS: release ? BigInt(midnight(release, timeZone)) : 0n,
      }),
  });

  function add(sooner?: OwnSoonerDelivery): void {
    const proposal = proposalOf(asking.data!.order!, timeZone, sooner);
    open((close) => <OrderForm board={board} proposal={proposal} onClose={close} />);
  }

  return (
    <Dialog title={t('When can you deliver?', '交期试算')} width={700} onClose={onClose}>
      <Form
        name="delivery"
        layout="vertical"
        noValidate
        requiredMark={false}
        initialValues={NEW_QUESTION}
        onValuesChange={asking.reset}
        onFinish={asking.mutate}
      >
        <div className="own-fields">
          <Form.Item
            name="part"
            className="wide"
            label={t('Part, or an order for it', '零件或参照订单号')}
            rules={[{ ...required(t), whitespace: true }]}
          >
            <PartInput />
          </Form.Item>
          <Amount name="quantity" unit="pieces" label={t('Quantity', '数量')} isRequired />
          <Form.Item
            name="release"
            label={t('Material arrives', '到料日期')}
            extra={t('Empty means that it is here.', '留空表示材料已到。')}
            rules={[rule((text) => Boolean(text) && !isDate(text) && t('Enter a date.', '请填写日期。'))]}
          >
            <Input type="date" max="2199-12-31" />
          </Form.Item>
        </div>
        <div aria-live="polite">{asking.data && <Estimate estimate={asking.data} onAdd={add} />}</div>
        {asking.error && <ProblemAlert problem={problemOf(asking.error)} />}
        <div className="plant-buttons">
          <Button onClick={onClose}>{t('Cancel', '取消')}</Button>
          <Button type="primary" htmlType="submit" loading={asking.isPending}>
            {t('Find a date', '开始试算')}
          </Button>
        </div>
      </Form>
    </Dialog>
  );
}
