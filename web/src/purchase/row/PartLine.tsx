/** A part that plants have, in one line of the purchase's table. */

import type { MouseEvent, ReactNode } from 'react';
import { Link } from 'react-router';
import { awaitsReply, hasLastWord, isBookable, jointName, responsesFor, responsesIn } from '../../enquiries/answers';
import { hasUnshared } from '../../enquiries/unshared';
import { useAnswerWords } from '../../enquiries/words';
import type { Price } from '../../gen/millpool/v1/booking_pb';
import { EnquiryStage } from '../../gen/millpool/v1/parts_pb';
import { type PurchaseRow, RowStage } from '../../gen/millpool/v1/purchase_pb';
import type { PricedLine } from '../../gen/millpool/v1/quotation_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { amountsOf, piecesGoodOf } from '../../orders/amounts';
import { usePlants } from '../../orders/api';
import { OrderStatus, promisedDateOf } from '../../orders/status';
import { priceParts, unitPriceFen } from '../../orders/unitPrice';
import { chosenOf } from '../../quotations/api';
import { Pill } from '../../ui/Pill';
import type { Booked } from '../bookings';
import './line.css';

type Column = 'name' | 'quantity' | 'plants' | 'unit' | 'amount' | 'date' | 'state';

function useTitles(): Record<Column, string> {
  const t = useT();

  return {
    name: t('Part', '零件'),
    quantity: t('Pieces', '数量'),
    plants: t('Plant', '工厂'),
    unit: t('Unit price', '单价'),
    amount: t('Amount', '金额'),
    date: t('Date', '交期'),
    state: t('Status', '状态'),
  };
}

/** Each cell has its own title for a screen reader. */
export function LineTitles(): ReactNode {
  return (
    <div className="part-line line-titles" aria-hidden>
      {Object.entries(useTitles()).map(([column, title]) => (
        <span key={column} className={`line-${column}`}>
          {title}
        </span>
      ))}
    </div>
  );
}

function Cell({ column, children }: { column: Column; children: ReactNode }): ReactNode {
  const t = useT();
  const title = useTitles()[column];
  if (!children) return null;

  return (
    <span className={`line-${column}`} data-unit={column === 'quantity' ? t(' pcs', ' 件') : undefined}>
      <span className="visually-hidden">{title} </span>
      {children}
    </span>
  );
}

interface Figures {
  quantity: number;
  /** The good pieces of a short delivery. */
  piecesGood?: number;
  plants: string;
  price?: Price;
  amountFen?: bigint;
  byS?: bigint;
}

function FigureCells({ quantity, piecesGood, plants, price, amountFen, byS }: Figures): ReactNode {
  const format = useFormat();
  const good = piecesGood === undefined ? '' : `${format.number(piecesGood)} / `;

  return (
    <>
      <Cell column="quantity">{good + format.number(quantity)}</Cell>
      <Cell column="plants">{plants}</Cell>
      <Cell column="unit">{price && format.money(unitPriceFen(price, quantity))}</Cell>
      <Cell column="amount">{amountFen !== undefined && format.money(amountFen)}</Cell>
      <Cell column="date">{!!byS && format.date(byS)}</Cell>
    </>
  );
}

function BookedCells({ stored, booked }: { stored: PurchaseRow; booked: Booked }): ReactNode {
  const t = useT();
  const { plantName } = usePlants();
  const { booking, price, totalFen } = booked;
  const plantIds = new Set(booking?.assignments.map(({ plantId }) => plantId));

  return (
    <>
      <FigureCells
        price={price}
        amountFen={booking ? amountsOf(booking).partsFen : totalFen}
        piecesGood={booking && piecesGoodOf(booking)}
        quantity={(booking?.order ?? stored.booking!).quantity}
        plants={jointName([...plantIds].map(plantName))}
        byS={booking && promisedDateOf(booking)}
      />
      <Cell column="state">
        {booking ? <OrderStatus booking={booking} /> : <Pill tone="good">{t('Booked', '已下单')}</Pill>}
      </Cell>
    </>
  );
}

interface OpenProps {
  stored: PurchaseRow;
  line: PricedLine | undefined;
}

/** What the buyer must act on comes first. */
function OpenState({ stored: { order, enquiries, stage }, line }: OpenProps): ReactNode {
  const t = useT();
  const words = useAnswerWords();
  const responses = responsesFor(enquiries, order!.quantity);
  const answers = responses.filter(isBookable);
  const chosen = line && chosenOf(line);

  if (responsesIn(enquiries).some(awaitsReply)) return <Pill tone="bad">{t('Question for you', '工厂有提问')}</Pill>;
  if (stage === RowStage.ASKED) {
    const awaited = words.awaited(responses.map(({ plant }) => plant));
    return <Pill tone="info">{awaited || t('Waiting for plants', '等待工厂报价')}</Pill>;
  }

  if (chosen?.refusal) return <Pill tone="bad">{t('Cannot be booked', '暂不能下单')}</Pill>;
  if (chosen && chosen.promisedByS > order!.dueS)
    return <Pill tone="warning">{t('After your due date', '晚于期望交期')}</Pill>;
  if (answers.length > 1) return <Pill tone="good">{t(`${answers.length} answers`, `${answers.length} 份报价`)}</Pill>;
  return (
    <Pill tone="good">{answers[0]?.plant.isRepeat ? t('Last price', '沿用上次价') : t('Answered', '已报价')}</Pill>
  );
}

function OpenCells({ stored, line }: OpenProps): ReactNode {
  const t = useT();
  const order = stored.order!;
  const chosen = line && stored.stage === RowStage.ANSWERED ? chosenOf(line) : undefined;
  const asked = responsesFor(stored.enquiries, order.quantity)
    .filter(({ plant }) => plant.stage === EnquiryStage.ASKED || plant.stage === EnquiryStage.ANSWERED)
    .map(({ plant }) => plant.plantName);
  const hasReply = responsesIn(stored.enquiries).some((response) => hasLastWord(response) && !awaitsReply(response));

  return (
    <>
      <FigureCells
        quantity={(chosen ?? order).quantity}
        plants={chosen?.price ? jointName(chosen.plants.map(({ name }) => name)) : asked.join(t(', ', '、'))}
        price={chosen?.price}
        amountFen={chosen?.price && priceParts(chosen.price).partsFen}
        byS={chosen?.promisedByS}
      />
      <Cell column="state">
        <OpenState stored={stored} line={line} />
        {hasReply && <Pill tone="warning">{t('Reply', '有回复')}</Pill>}
        {responsesIn(stored.enquiries).some(hasUnshared) && <Pill tone="warning">{t('To pass on', '留言待转告')}</Pill>}
      </Cell>
    </>
  );
}

interface Props extends OpenProps {
  name: string;
  booked: Booked | undefined;
  isExpanded: boolean;
  onToggle: () => void;
}

export function PartLine({ name, stored, line, booked, isExpanded, onToggle }: Props): ReactNode {
  const t = useT();

  // The button's clicks arrive here too.
  function click({ target }: MouseEvent): void {
    if (!(target as Element).closest('a')) onToggle();
  }

  return (
    <div className="part-line" onClick={click}>
      <h2 className="line-name">
        {stored.booking ? <Link to={`/orders/${stored.booking.bookingId}`}>{name}</Link> : name}
      </h2>
      {booked ? <BookedCells stored={stored} booked={booked} /> : <OpenCells stored={stored} line={line} />}
      <button type="button" className="line-toggle" aria-label={t('Details', '详情')} aria-expanded={isExpanded} />
    </div>
  );
}
