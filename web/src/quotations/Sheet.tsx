import type { ReactNode } from 'react';
import { useFulfilmentRules } from '../api/policy';
import { inCapitals } from '../billing/money';
import type { PricedBasket, PricedLine, Quotation } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useServerText } from '../i18n/server';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { dayOf } from '../orders/form/units';
import { Refusal } from '../orders/Refusal';
import { lineTerms, termFacts } from '../orders/termFacts';
import { PlainTable } from '../ui/PlainTable';
import { sheetFact as fact } from '../ui/SheetFact';
import { chosenOf } from './api';
import { Included, QuotedPlants, useLineWords } from './line';

const day = (seconds: bigint): string => dayOf(Number(seconds)) || '–';

/** Each part has a row of figures, and under it a row that says what they include. */
function Part({ line, position }: { line: PricedLine; position: number }): ReactNode {
  const [format, words, server, order] = [useFormat(), useLineWords(), useServerText(), line.order!];
  const { quantity, price, unitPriceFen, promisedByS, plants, notes, refusal } = chosenOf(line);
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
        <td className="number">{price ? format.money(unitPriceFen) : '–'}</td>
        <td className="number">{price ? format.money(price.totalFen) : '–'}</td>
        <td className="number">{day(promisedByS)}</td>
      </tr>
      <tr>
        <td colSpan={5} className="small-print">
          <div>{words.specification(order)}</div>
          {price && <Included order={order} price={price} />}
          {notes.map(
            ({ code, text, typedText }) =>
              code === 'DELIVERY_AREA' && <div key={text}>{server.text(text, typedText)}</div>,
          )}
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
          <b>{tier.price ? format.money(tier.unitPriceFen) : t('No price', '无法报价')}</b>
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
  const [t, format, basket] = [useT(), useFormat(), quotation.basket!];
  const { number, createdAtS, issuerName, issuerTaxId, buyerName, title, note } = quotation;
  const [parts, until, blank] = [t('Parts', '报价明细'), day(quotation.keptUntilS), <div className="job-box" />];
  const rules = useFulfilmentRules();
  const terms = termFacts(basket.commercialTerms, t, format);
  if (rules?.fairOutcomes) terms.push(lineTerms(t));

  const conditions = [
    t(
      'Amounts are in CNY, and are upper limits: machining is charged by the time used. Unit prices are rounded.',
      '金额以人民币计，为结算上限，加工费按实际工时结算。单价经四舍五入，以金额为准。',
    ),
    t(
      `This quotation holds neither prices nor machine time. It can be booked until ${until} at the price and date that apply when you book; any change is shown first.`,
      `本报价不锁定价格和产能。${until} 前可凭本单下单，价格和交期以下单时为准，如有变动将先行提示。`,
    ),
    t(
      'A promised date is when the parts are ready to leave the plant.',
      '承诺完工日期指成品可发货的日期，不含在途时间。',
    ),
    ...terms.map((term) => term.join(t(': ', '：'))),
  ];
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
        {fact(t('To', '客户名称'), buyerName, !title)}
        {title && fact(t('Title', '项目名称'), title)}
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
                t('Promised by', '承诺完工'),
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
          {fact(t('Requested by, date', '经办人及日期'), blank)}
          {fact(t('Approved by, date', '审批人及日期'), blank)}
        </dl>
      </div>
    </article>
  );
}
