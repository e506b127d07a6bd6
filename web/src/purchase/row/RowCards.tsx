import { toJsonString } from '@bufbuild/protobuf';
import { Button } from 'antd';
import { lazy, type ReactNode, Suspense, useState } from 'react';
import { type Option, OptionSchema, type Order } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { useDraftForm } from '../../orders/form/Field';
import { useOpenDialog } from '../../ui/DialogHost';
import { useRowEditor } from '../context';
import { isUntouched, type Row } from '../model/row';
import { objectiveOf } from '../quote/objectives';
import { QuotePanel } from '../quote/QuotePanel';
import type { Quote } from '../quote/useQuote';

const AskDialog = lazy(() => import('../AskDialog'));
const Checkout = lazy(() => import('../quote/Checkout'));

function Lacking(): ReactNode {
  const t = useT();
  const { missing } = useDraftForm();
  const needs = [
    { fields: /^material$/, name: t('the material', '材料') },
    { fields: /^quantity/, name: t('the quantity', '数量') },
    { fields: /^due/, name: t('the due date', '期望交期') },
    { fields: /^(length|width|height|diameter|massKg)/, name: t('the blank', '毛坯尺寸') },
    { fields: /^steps/, name: t('each step’s time', '各工序的时间') },
    { fields: /^materialPlantId/, name: t('the plant that has the material', '材料所在工厂') },
  ];
  const list = needs
    .filter(({ fields }) => missing.some((field) => fields.test(field)))
    .map(({ name }) => name)
    .join(t(', ', '、'));

  return list && <div className="import-warning">{t(`For a price, enter ${list}.`, `填写${list}后即可报价。`)}</div>;
}

/** The options of a row with times. Choosing one books a purchase's only part; among several, it sets the row's price. */
export function RowCards({ row, order, quote }: { row: Row; order: Order | undefined; quote: Quote }): ReactNode {
  const t = useT();
  const editor = useRowEditor(row.key);
  const open = useOpenDialog();
  const [reviewed, setReviewed] = useState<Option>();
  if (!order) return <Lacking />;

  const isOnly = editor.rows.every((other) => other.key === row.key || isUntouched(other));
  const isUploading = editor.uploadsOf(row.key).isBusy;
  const chosen = editor.storedRow(row)?.chosenOption;

  function choose(option: Option): void {
    editor.changeRow(row.key, { objective: objectiveOf(option), option: toJsonString(OptionSchema, option) });
    if (isOnly) setReviewed(option);
  }

  const ask = (
    <Button disabled={isUploading} onClick={() => open((close) => <AskDialog keys={[row.key]} onClose={close} />)}>
      {t('Have a plant confirm it', '请工厂确认价格')}
    </Button>
  );

  return (
    <>
      {row.option && !isOnly ? (
        <div className="row">
          <Button onClick={() => editor.changeRow(row.key, { option: '' })}>{t('Choose again', '重选方案')}</Button>
          <Button disabled={!chosen || isUploading} onClick={() => setReviewed(chosen)}>
            {t('Book or hold it alone', '单独下单或预留')}
          </Button>
          {ask}
        </div>
      ) : (
        <QuotePanel quote={quote} isUploading={isUploading} onChoose={choose} action={ask} />
      )}
      <Suspense>
        {reviewed && (
          <Checkout {...{ row, order, quote, isOnly }} chosen={reviewed} onClose={() => setReviewed(undefined)} />
        )}
      </Suspense>
    </>
  );
}
