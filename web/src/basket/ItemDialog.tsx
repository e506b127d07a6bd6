import { type ReactNode, useState } from 'react';
import { useCatalogue } from '../api/catalogue';
import { useFulfilmentRules } from '../api/policy';
import type { Order } from '../gen/millpool/v1/booking_pb';
import { useT } from '../i18n';
import { Store, useStore } from '../lib/store';
import { type Draft, withDefaults } from '../orders/form/draft';
import { DrawingFields } from '../orders/form/DrawingFields';
import { DraftContext, DraftField, TextField } from '../orders/form/Field';
import { LimitFields } from '../orders/form/LimitFields';
import { PartFields } from '../orders/form/PartFields';
import { readDraft, readQuantities } from '../orders/form/read';
import { RouteFields } from '../orders/form/RouteFields';
import { SupplyFields } from '../orders/form/SupplyFields';
import { useUploads } from '../orders/form/uploads';
import { Fold } from '../ui/Fold';
import { FormDialog } from '../ui/FormDialog';
import type { Item } from './format';
import './basket.css';

interface Props<R> {
  title: string;
  action: string;
  initial: Item;
  disabled?: boolean;
  send: (item: Item, order: Order, requestId: string) => R | Promise<R>;
  onDone?: (result: R) => void;
  onClose: () => void;
  children?: ReactNode;
}

/** A part's name and up to four quantities, with the rest of the order form folded away. */
export function ItemDialog<R extends object>({ initial, disabled, send, children, ...dialog }: Props<R>): ReactNode {
  const [t, { materials }, [store]] = [useT(), useCatalogue(), useState(() => new Store(initial.draft))];
  const [draft, uploads] = [withDefaults(useStore(store), useFulfilmentRules()), useUploads(store)];
  const [others, setOthers] = useState(() => {
    const given = initial.quantities.map(String).filter((text) => text !== initial.draft.quantity);
    return [0, 1, 2].map((index) => given[index] ?? '');
  });
  const { order, missing, errors } = readDraft(draft, materials, t);
  const compared = readQuantities(others, t);
  const change = (changes: Partial<Draft>): void => store.set({ ...store.get(), ...changes });

  async function submit(_: object, requestId: string): Promise<R> {
    const { quantity } = order!;
    const quantities = [...new Set([quantity, ...compared.quantities])].sort((a, b) => a - b);
    return send({ draft: { ...store.get(), quantity: `${quantity}` }, quantities }, order!, requestId);
  }

  return (
    <FormDialog
      {...dialog}
      disabled={disabled || !order || uploads.isBusy || Object.keys(compared.errors).length > 0}
      send={submit}
    >
      <DraftContext value={{ draft, change, missing, errors: { ...errors, ...compared.errors } }}>
        <div className="draft-fields basket-form">
          <DraftField
            name="reference"
            label={t('Your order number or part name', '您的订单号或零件名称')}
            maxLength={100}
          />
          <div className="draft-grid">
            <DraftField name="part" label={t('Part number (optional)', '图号（选填）')} maxLength={100} />
            <DraftField name="partRevision" label={t('Revision (optional)', '版本（选填）')} maxLength={20} />
            <DraftField name="quantity" label={t('Quantity', '数量')} kind="number" unit={t('pcs', '件')} />
            <DraftField name="due" label={t('Due date', '期望交期')} kind="date" />
          </div>
          <div className="muted">
            {t('To compare unit prices, add up to three other quantities.', '想看阶梯价？可再填最多三个数量。')}
          </div>
          <div className="draft-grid thirds">
            {others.map((value, index) => (
              <TextField
                key={index}
                name={`quantities.${index}`}
                label={t(`Quantity ${index + 2}`, `数量 ${index + 2}`)}
                kind="number"
                unit={t('pcs', '件')}
                value={value}
                onChange={(text) => setOthers(others.map((other, at) => (at === index ? text : other)))}
              />
            ))}
          </div>
          {children}
          <Fold title={t('Material, route and drawings', '材料、工艺和图纸')}>
            <div className="draft-fields">
              <PartFields isStockOnly />
              <SupplyFields />
              <RouteFields />
              <LimitFields />
              <DrawingFields uploads={uploads} onFiles={uploads.add} />
              <DraftField name="note" label={t('Note for the plant', '给工厂的备注')} kind="lines" maxLength={1000} />
            </div>
          </Fold>
        </div>
      </DraftContext>
    </FormDialog>
  );
}
