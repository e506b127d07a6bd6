import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import type { Order } from '../gen/millpool/v1/booking_pb';
import type { QuantityPrice } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { Refusal } from '../orders/Refusal';
import { Included, LineNotes, QuotedPlants, useLineWords } from '../quotations/line';
import { FormDialog } from '../ui/FormDialog';
import { Section } from '../ui/Section';
import type { Line } from './format';
import { ItemDialog } from './ItemDialog';
import { useBasket } from './store';

function TierPrice({ tier, dueS }: { tier: QuantityPrice | undefined; dueS: bigint }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  if (!tier?.price) return <span className="muted">{tier ? t('No price', '无法报价') : '…'}</span>;
  const [date, isLate] = [format.date(tier.promisedByS), tier.promisedByS > dueS];
  return (
    <>
      <span>
        <strong className="figure">{format.money(tier.unitPriceFen)}</strong> {t('each', '/ 件')}
      </span>
      <span className="muted">
        {t('Total', '小计')} {format.money(tier.price.totalFen)}
      </span>
      <span className="muted">{t(`By ${date}`, `${date} 完工`)}</span>
      {isLate && <span className="import-warning">{t('After your due date', '晚于期望交期')}</span>}
    </>
  );
}

interface Props {
  line: Line;
  order: Order;
  prices: QuantityPrice[] | undefined;
}

/** A part of the basket, with its quantities side by side. */
export function LineCard({ line, order, prices = [] }: Props): ReactNode {
  const [t, format, words, [, store]] = [useT(), useFormat(), useLineWords(), useBasket()];
  const [dialog, setDialog] = useState<'edit' | 'remove'>();
  const close = (): void => setDialog(undefined);
  const tierOf = (quantity: number): QuantityPrice | undefined => prices.find((tier) => tier.quantity === quantity);
  const [name, chosen] = [words.name(order), tierOf(order.quantity)];
  const actions = (
    <>
      <Button onClick={() => setDialog('edit')}>{t('Edit', '编辑')}</Button>
      <Button onClick={() => setDialog('remove')}>{t('Remove', '删除')}</Button>
    </>
  );
  return (
    <Section title={name} hint={words.specification(order)} actions={actions}>
      <div className="draft-fields">
        <div className="basket-tiers" role="radiogroup" aria-label={t('Pieces to buy', '采购数量')}>
          {line.quantities.map((quantity) => (
            <label key={quantity} className={quantity === order.quantity ? 'chosen' : undefined}>
              <span>
                <input
                  type="radio"
                  name={line.key}
                  checked={quantity === order.quantity}
                  onChange={() => store.put({ ...line, draft: { ...line.draft, quantity: `${quantity}` } }, line.key)}
                />
                {format.number(quantity)} {t('pcs', '件')}
              </span>
              <TierPrice tier={tierOf(quantity)} dueS={order.dueS} />
            </label>
          ))}
          {line.quantities.length === 1 && (
            <Button type="dashed" onClick={() => setDialog('edit')}>
              {t('Compare quantities', '对比其他数量')}
            </Button>
          )}
        </div>
        {chosen?.refusal && <Refusal refusal={chosen.refusal} />}
        {chosen?.price && (
          <div className="muted">
            <Included order={order} price={chosen.price} />
            <QuotedPlants plants={chosen.plants} />
          </div>
        )}
        <LineNotes tier={chosen} />
      </div>
      {dialog === 'edit' && (
        <ItemDialog
          title={t('Edit the part', '编辑零件')}
          action={t('Save', '保存')}
          initial={line}
          send={(item) => store.put(item, line.key)}
          onClose={close}
        />
      )}
      {dialog === 'remove' && (
        <FormDialog
          danger
          title={t('Remove it from the basket?', '从采购清单中删除？')}
          action={t('Remove', '删除')}
          send={() => Promise.resolve([line])}
          onDone={(lines) => store.remove(lines)}
          onClose={close}
        >
          <p>{name}</p>
        </FormDialog>
      )}
    </Section>
  );
}
