import type { ReactNode } from 'react';
import { inCapitals } from '../billing/money';
import { type PricedBasket, type PricedLine, type Quotation, TimesSource } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { dayOf } from '../orders/form/units';
import { Refusal } from '../orders/Refusal';
import { priceParts, unitPriceFen } from '../orders/unitPrice';
import { PlainTable } from '../ui/PlainTable';
import { sheetFact as fact } from '../ui/SheetFact';
import { chosenOf } from './api';
import { extrasOf } from './extras';
import { deliveryAreas, Included, QuotedPlants, useLineWords } from './line';
import { sourceText } from './source';
import { useLineTerms } from './terms';

const day = (seconds: bigint): string => dayOf(Number(seconds)) || '–';

/** Whether a plant stands by a line's price. The minutes are shown only if they are the buyer's. */
function Basis({ line: { order, timesSource, confirmedUntilS } }: { line: PricedLine }): ReactNode {
  const t = useT();
  const words = useLineWords();
  const format = useFormat();

  if (confirmedUntilS) {
    const until = `${day(confirmedUntilS)} ${format.time(confirmedUntilS)}`;
    return <b>{t(`Confirmed: fixed price until ${until}`, `工厂已确认：固定价，有效至 ${until}`)}</b>;
  }
  if (timesSource === TimesSource.PLANT)
    return <b>{t('Charged by time; the price is not held', '按工时结算，价格未锁定')}</b>;

  return (
    <>
      <b>{t('Not confirmed by a plant', '未经工厂确认')}</b>
      {` · ${sourceText(timesSource, t)}${t(': ', '：')}${words.times(order!)}`}
    </>
  );
}

/** Freight, one-off costs and overtime, in the column of the amounts. */
function Extras({ lines }: { lines: PricedLine[] }): ReactNode {
  const t = useT();
  const format = useFormat();
  const prices = lines.map((line) => chosenOf(line).price);

  return (
    <tbody>
      {extrasOf(prices, t).map(({ name, fen }) => (
        <tr key={name}>
          <td className="extra position" />
          <td colSpan={3}>
            <b>{name}</b>
          </td>
          <td className="number">{format.money(fen)}</td>
          <td />
        </tr>
      ))}
    </tbody>
  );
}

/** Each part has a row of figures, and under it a row that says what they include. */
function Part({ line, position }: { line: PricedLine; position: number }): ReactNode {
  const [format, words, order] = [useFormat(), useLineWords(), line.order!];
  const { quantity, price, promisedByS, plants, refusal } = chosenOf(line);
  return (
    <tbody>
      <tr>
        <td rowSpan={2} className="extra position">
          {position}
        </td>
        <td>
          <b>{words.name(order)}</b>
        </td>
        <td className="number">{format.number(quantity)}</td>
        <td className="number">{price ? format.money(unitPriceFen(price, quantity)) : '–'}</td>
        <td className="number">{price ? format.money(priceParts(price).partsFen) : '–'}</td>
        <td className="number">{day(promisedByS)}</td>
      </tr>
      <tr>
        <td colSpan={5} className="small-print">
          <div>{words.specification(order)}</div>
          {order.details?.note && <div>{joined(...order.details.note.split('\n'))}</div>}
          <Basis line={line} />
          <Included order={order} tier={chosenOf(line)} />
          {refusal ? <Refusal refusal={refusal} /> : <QuotedPlants plants={plants} />}
        </td>
      </tr>
    </tbody>
  );
}

function Tiers({ lines }: { lines: PricedLine[] }): ReactNode {
  const [t, format, words] = [useT(), useFormat(), useLineWords()];
  const rows = lines.filter(({ prices }) => prices.length > 1);
  if (rows.length === 0) return null;
  const title = t('Unit prices by quantity', '阶梯单价（含税）');
  const tiers = Array.from({ length: Math.max(...rows.map(({ prices }) => prices.length)) }, (_, index) => ({
    title: t(`Tier ${index + 1}`, `第 ${index + 1} 档`),
    isFigure: true,
    cell: ({ prices: { [index]: tier } }: PricedLine) =>
      tier && (
        <>
          <div>
            {format.number(tier.quantity)} {t('pcs', '件')}
          </div>
          <b>{tier.price ? format.money(unitPriceFen(tier.price, tier.quantity)) : t('No price', '无法报价')}</b>
          <div className="small-print extra">{day(tier.promisedByS)}</div>
        </>
      ),
  }));
  return (
    <>
      <h3>{title}</h3>
      <PlainTable
        label={title}
        rows={rows}
        columns={[{ title: t('Part', '零件'), cell: ({ order }) => words.name(order!) }, ...tiers]}
      />
    </>
  );
}

function Totals({ basket: { totals, commercialTerms } }: { basket: PricedBasket }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const { netFen, vatFen, totalFen, refusedLines } = totals!;
  const rate = `${format.number((commercialTerms?.vatBp ?? 0) / 100, 2)}%`;

  return (
    <dl>
      {fact(t('Before VAT', '不含税金额'), format.money(netFen))}
      {fact(t(`VAT (${rate})`, `税额（${rate}）`), format.money(vatFen))}
      {fact(t('Total with VAT', '价税合计'), <b>{format.money(totalFen)}</b>)}
      {fact(t('In capitals', '人民币大写'), <b lang="zh-CN">{inCapitals(totalFen)}</b>)}
      {refusedLines > 0 &&
        fact(
          t('Not in the total', '未计入合计'),
          t(`Parts without a price: ${refusedLines}`, `${refusedLines} 项无法报价`),
          true,
        )}
    </dl>
  );
}

/** A quotation as it was saved, for A4 paper. */
export function Sheet({ quotation }: { quotation: Quotation }): ReactNode {
  const t = useT();
  const basket = quotation.basket!;
  const {
    number,
    createdAtS,
    issuerName,
    issuerTaxId,
    issuerAddress,
    paymentDays,
    purchaseId,
    buyerName,
    title,
    note,
  } = quotation;
  const [parts, until, blank] = [t('Parts', '报价明细'), day(quotation.keptUntilS), <div className="job-box" />];
  const server = useServerText();
  const terms = useLineTerms(basket.commercialTerms, basket.lines);

  const areas = deliveryAreas(basket.lines.map(chosenOf));
  const conditions = [
    t('Amounts are in CNY. Unit prices are rounded.', '金额以人民币计。单价经四舍五入，以金额为准。'),
    t(
      `This quotation is kept until ${until}, and reserves no machine time. Any change in a price or a date is shown before you book.`,
      `本单保留至 ${until}，不占用产能。价格或交期如有变动，下单前将先行提示。`,
    ),
    paymentDays > 0 &&
      t(
        `Payment: by bank transfer, within ${paymentDays} days of the monthly statement.`,
        `付款方式：月结，出具对账单后 ${paymentDays} 天内银行转账。`,
      ),
    ...areas.map(({ text, typedText }) => server.text(text, typedText)),
    t(
      'With delivery, the promised date is the arrival. Otherwise it is when the parts are ready to leave the plant.',
      '包送货的，承诺交期为到货日期；其余为成品可发货的日期。',
    ),
    ...terms.map((term) => term.join(t(': ', '：'))),
  ].filter((text) => text !== false);
  return (
    <article className="job-sheet quotation-sheet" aria-label={t('Quotation', '报价单')}>
      <header>
        <h2>{t('Quotation 报价单', '报价单')}</h2>
        <div className="figure">
          <div>
            {t('No. ', '编号：')}
            {number}
          </div>
          <div>
            {t('Date: ', '日期：')}
            {day(createdAtS)}
          </div>
        </div>
      </header>
      <dl>
        {fact(
          t('From', '报价单位'),
          joined(
            issuerName || t('The alliance’s operator', '联盟运营方'),
            issuerTaxId && `${t('Tax number', '税号')} ${issuerTaxId}`,
          ),
          true,
        )}
        {issuerAddress && fact(t('Address, phone', '地址、电话'), issuerAddress, true)}
        {fact(t('To', '客户名称'), buyerName, !title)}
        {title && fact(purchaseId ? t('Purchase', '采购单号') : t('Title', '项目名称'), title)}
        {note && fact(t('Buyer’s note', '客户备注'), note, true)}
      </dl>
      <h3>{parts}</h3>
      <div className="plain-table quotation-parts" role="group" aria-label={parts} tabIndex={0}>
        <table>
          <thead>
            <tr>
              <th scope="col" className="extra position">
                {t('No.', '序号')}
              </th>
              <th scope="col">{t('Part', '名称 / 图号')}</th>
              {[
                t('Pieces', '数量'),
                t('Unit price', '含税单价'),
                t('Amount', '含税金额'),
                t('Promised by', '承诺交期'),
              ].map((name) => (
                <th key={name} scope="col" className="number">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          {basket.lines.map((line, index) => (
            <Part key={index} line={line} position={index + 1} />
          ))}
          <Extras lines={basket.lines} />
        </table>
      </div>
      <Totals basket={basket} />
      <Tiers lines={basket.lines} />
      <div className="quotation-end">
        <h3>{t('Terms', '报价说明')}</h3>
        <ol>
          {conditions.map((text) => (
            <li key={text}>{text}</li>
          ))}
        </ol>
        <dl>
          {fact(t('Issuer’s seal', '报价单位盖章'), blank)}
          {fact(t('Requested by, date', '经办人及日期'), blank)}
          {fact(t('Approved by, date', '审批人及日期'), blank)}
        </dl>
      </div>
    </article>
  );
}
