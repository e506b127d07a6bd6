/** What the planner must look at: late and held orders, overdue vendors, and pins that cannot hold. */

import { Pagination } from 'antd';
import { type ReactNode, useState } from 'react';
import type { OwnPin } from '../../gen/millpool/v1/own_order_pb';
import { OwnOrderStatus, type OwnOrderView } from '../../gen/millpool/v1/own_work_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { useMachineName } from '../../plant/common/data';
import { usePlant } from '../../plant/plants/chosen';
import { Loaded } from '../../ui/Loaded';
import { Section } from '../../ui/Section';
import { type Board, useOwnOrders } from '../api';
import { Delays } from '../orders/Delays';
import { OrderLink } from '../orders/OrderLink';
import { PinButtons } from '../orders/pins';
import { StepName } from '../orders/StepName';
import { OutsideButton } from '../outside/OutsideButton';
import { OutsideFacts } from '../outside/OutsideFacts';
import { HoldButton } from '../remedies/orderButtons';
import { Remedies } from '../remedies/Remedies';
import { BEHIND, StatusPill } from '../status';
import { outsideKey } from './vendorRows';

const PAGE_SIZE = 10;

interface OrdersProps {
  title: string;
  statuses: OwnOrderStatus[];
  total: number;
  actions(view: OwnOrderView): ReactNode;
}

function Orders({ title, statuses, total, actions }: OrdersProps): ReactNode {
  const [t, format, [chosen, setPage]] = [useT(), useFormat(), useState(1)];
  const page = Math.min(chosen, Math.ceil(total / PAGE_SIZE));
  const query = useOwnOrders({
    plantId: usePlant().id,
    statuses,
    offset: (page - 1) * PAGE_SIZE,
    pageSize: PAGE_SIZE,
  });
  return (
    <Section title={title}>
      <Loaded query={query}>
        {({ orders }) => (
          <ul className="own-list">
            {orders.map((view) => {
              const { reference, part, customer, dueS } = view.order!;
              return (
                <li key={view.id} className="own-late">
                  <div>
                    <div className="row">
                      <OrderLink reference={reference} />
                      <StatusPill of={view} dueS={dueS} />
                      <span className="muted">
                        {joined(part, customer, `${t('due', '交期')} ${format.dateTime(dueS)}`)}
                      </span>
                    </div>
                    <Delays view={view} />
                  </div>
                  {actions(view)}
                </li>
              );
            })}
          </ul>
        )}
      </Loaded>
      <Pagination
        align="end"
        current={page}
        total={total}
        pageSize={PAGE_SIZE}
        hideOnSinglePage
        showLessItems
        showSizeChanger={false}
        onChange={setPage}
      />
    </Section>
  );
}

export function LateOrders({ board, total }: { board: Board; total: number }): ReactNode {
  const t = useT();
  return (
    <Orders
      title={t('Late and unplanned orders', '延期和未排入的订单')}
      statuses={BEHIND}
      total={total}
      actions={(view) => <Remedies view={view} board={board} />}
    />
  );
}

export function HeldOrders({ total }: { total: number }): ReactNode {
  const t = useT();
  return (
    <Orders
      title={t('Orders on hold', '已暂停的订单')}
      statuses={[OwnOrderStatus.HELD]}
      total={total}
      actions={(view) => <HoldButton order={view.order!} />}
    />
  );
}

export function OverdueVendors({ board }: { board: Board }): ReactNode {
  const t = useT();
  const overdue = board.outsideSteps.filter(({ isOverdue }) => isOverdue);
  if (overdue.length === 0) return null;

  return (
    <Section
      title={t('Overdue at vendors', '外协逾期未回')}
      hint={t('Ask the vendor, and enter the new date.', '请向外协厂确认，并登记新的回厂时间。')}
    >
      <ul className="own-list">
        {overdue.map((step) => (
          <li key={outsideKey(step)} className="own-late">
            <div>
              <OrderLink reference={step.reference} /> <span className="muted">{step.part}</span>
              <OutsideFacts of={step} />
            </div>
            <OutsideButton of={step} />
          </li>
        ))}
      </ul>
    </Section>
  );
}

export function BrokenPins({ pins }: { pins: OwnPin[] }): ReactNode {
  const [t, format, machineName] = [useT(), useFormat(), useMachineName()];
  return (
    <Section
      title={t('Pins that cannot hold', '无法满足的锁定')}
      hint={t('Choose another time or machine, or unpin the step.', '请另选时间或设备，或解除锁定。')}
    >
      <ul className="own-list">
        {pins.map((pin) => (
          <li key={`${pin.reference}/${pin.step}`} className="row">
            <OrderLink reference={pin.reference} />
            <StepName of={pin} />
            {joined(machineName(pin.machine), pin.startS > 0n && format.dateTime(pin.startS))}
            <PinButtons of={pin} isPinned />
          </li>
        ))}
      </ul>
    </Section>
  );
}
