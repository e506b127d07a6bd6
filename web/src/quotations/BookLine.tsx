import { Checkbox, Radio } from 'antd';
import type { ReactNode } from 'react';
import type { Order } from '../gen/millpool/v1/booking_pb';
import type { PricedLine, QuantityPrice, RepricedLine } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { Refusal } from '../orders/Refusal';
import { promiseName } from '../orders/supplies';
import { Pill } from '../ui/Pill';
import { chosenOf } from './api';
import { Included, LineNotes, PartsAmount, QuotedPlants, useLineWords } from './line';
import { PriceChange } from './PriceChange';

function Current({ order, repriced }: { order: Order; repriced: RepricedLine }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const { quoted, current, booking, choice, duePostponed } = repriced;
  if (booking)
    return (
      <div>
        <Pill tone="good">{t('Already booked', '此前已下单')}</Pill>
      </div>
    );
  if (!current?.price) return current?.refusal && <Refusal refusal={current.refusal} />;
  function before(show: (tier: QuantityPrice) => string): ReactNode {
    const text = quoted?.price && show(quoted);
    return (
      text &&
      text !== show(current!) && <span className="import-warning">{t(`Quoted: ${text}`, `原报价单：${text}`)}</span>
    );
  }
  const due = format.date(choice!.dueS);
  return (
    <div>
      <div className="row">
        <PartsAmount tier={current} />
        {current.price.totalFen !== quoted?.price?.totalFen && <PriceChange lines={[repriced]} />}
      </div>
      <div className="row">
        {promiseName(order.supplies?.delivery, t)} {format.dateTime(current.promisedByS)}
        {before(({ promisedByS }) => format.date(promisedByS))}
        <QuotedPlants plants={current.plants} />
        {before(({ plants }) => plants.map(({ name }) => name).join(t(', ', '、')))}
      </div>
      <div className="small-print">
        <Included order={order} tier={current} />
      </div>
      {duePostponed && (
        <div className="import-warning">
          {t(`The due date has passed, and is now ${due}.`, `原期望交期已过，已顺延至 ${due}。`)}
        </div>
      )}
      {!order.details?.drawings.length && (
        <div className="small-print">
          {t('No drawing is attached, so a plant may decline the job.', '尚未上传图纸，工厂可能因此拒单。')}
        </div>
      )}
    </div>
  );
}

interface Props {
  line: PricedLine;
  /** 0 leaves the line out. */
  quantity: number;
  repriced?: RepricedLine;
  onChange: (quantity: number) => void;
}

/** Whether to book a line, at which quantity, and how it differs from the quotation. */
export function BookLine({ line, quantity, repriced, onChange }: Props): ReactNode {
  const [t, format, name] = [useT(), useFormat(), useLineWords().name(line.order!)];
  return (
    <div role="group" aria-label={name} className="draft-step quotation-line">
      <Checkbox
        checked={quantity > 0}
        onChange={({ target }) => onChange(target.checked ? chosenOf(line).quantity : 0)}
      >
        <b>{name}</b>
      </Checkbox>
      {quantity > 0 && (
        <>
          {line.prices.length > 1 && (
            <Radio.Group
              aria-label={t('Pieces to buy', '采购数量')}
              value={quantity}
              options={line.prices.map((tier) => ({
                value: tier.quantity,
                label: `${format.number(tier.quantity)} ${t('pcs', '件')}`,
              }))}
              onChange={({ target }) => onChange(target.value as number)}
            />
          )}
          {repriced && <Current order={line.order!} repriced={repriced} />}
          <LineNotes tier={repriced?.current} />
        </>
      )}
    </div>
  );
}
