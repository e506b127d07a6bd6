import { Alert, Button, Modal, Select, Space } from 'antd';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { Link, useNavigate } from 'react-router';
import { useCatalogue } from '../../api/catalogue';
import { isUnconfirmed, type Problem } from '../../api/problem';
import { useWrite } from '../../api/useWrite';
import type { BookResponse, Option, Order } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { useFormat } from '../../lib/format';
import { Notes, PLANT_NOTES } from '../../orders/Notes';
import type { JustBooked } from '../../orders/OrderPage';
import { Scope } from '../../orders/Scope';
import { Terms } from '../../orders/Terms';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { useContactForm } from '../contact';
import { useEditor } from '../context';
import type { Row } from '../model/row';
import { book, type Choice } from './book';
import { objectiveOf } from './objectives';
import { OptionCard } from './OptionCard';
import { useDoubts } from './useDoubts';
import type { Quote } from './useQuote';

/** Refusals which mean that the option's date, price or terms can no longer be had. */
const STALE = ['PLACEMENT_CONFLICT', 'LATER_THAN_TERMS', 'PRICE_ABOVE_TERMS', 'NO_CAPACITY', 'REVISION_MISMATCH'];

type Wish = Pick<Choice, 'holdS' | 'anyDate'>;

function Failure({ problem }: { problem: Problem }): ReactNode {
  const t = useT();
  if (problem.reason === 'REQUEST_ID_REUSED') {
    const title = t('Your earlier attempt was booked after all.', '您之前提交的订单实际已下单成功。');
    return (
      <Alert
        type="warning"
        showIcon
        title={title}
        description={<Link to="/purchases">{t('See your orders', '查看订单')}</Link>}
      />
    );
  }
  if (problem.reason === 'REVISION_MISMATCH') {
    const title = t(
      'The terms have changed, and nothing was booked. Check them above, then book again.',
      '商务条款已变更，尚未下单。请核对上方的最新条款后再下单。',
    );
    return <Alert type="warning" showIcon title={title} />;
  }
  if (!isUnconfirmed(problem)) return <ProblemAlert problem={problem} style={{ margin: 0 }} />;
  const title = t(
    'The server has not confirmed it. Try again: it will not be booked twice.',
    '尚未收到服务器确认。请重试，不会重复下单。',
  );
  return <Alert type="warning" showIcon title={title} />;
}

interface Props {
  row: Row;
  /** It is the purchase's only part. */
  isOnly: boolean;
  order: Order;
  chosen: Option;
  quote: Quote;
  onClose: () => void;
}

/** Books or holds one row by itself, at the option that is shown. */
export default function Checkout({ row, isOnly, order, chosen, quote, onClose }: Props): ReactNode {
  const [t, format, server, names] = [useT(), useFormat(), useServerText(), useCatalogue()];
  const navigate = useNavigate();
  const editor = useEditor();
  const form = useContactForm([order], editor.get().content.number, editor.hasBookings, editor.get().purchase?.id);
  const [option, setOption] = useState(chosen);
  const [replaced, setReplaced] = useState<Option>();
  const [holdS, setHoldS] = useState(3600);
  const [last, setLast] = useState<Wish>();
  const write = useWrite(send, requote);
  const doubts = useDoubts({ ...order, reference: editor.hasBookings ? '' : form.number });
  const [problem, pending] = [write.problem, write.pending || doubts.isChecking];
  const body = useRef<HTMLDivElement>(null);
  const isStale = problem !== undefined && STALE.includes(problem.reason);
  // Work starts only after a hold ends, so a long hold can miss the quoted date however fresh the quote is.
  const isHoldTooLong = problem?.reason === 'LATER_THAN_TERMS' && !!last?.holdS && !last.anyDate;

  async function requote({ reason }: Problem): Promise<void> {
    if (!STALE.includes(reason)) return;
    const current = (await quote.refresh())?.options.find(({ bestFor }) => bestFor.includes(objectiveOf(option)));
    if (!current) return;
    if (current.promisedByS !== option.promisedByS || current.price?.totalFen !== option.price?.totalFen)
      setReplaced(option);
    setOption(current);
  }

  async function savedOrder(): Promise<Order> {
    editor.change({ number: form.number });
    editor.changeDraft(row.key, form.contact);

    await editor.flush();
    return editor.storedRow(row)!.order!;
  }

  async function send(wish: Wish, requestId: string): Promise<BookResponse> {
    const response = await book(row.key, { order: await savedOrder(), option, ...wish }, requestId);
    await form.keep();
    return response;
  }

  async function buy(wish: Wish): Promise<void> {
    setLast(wish);
    if (!form.check()) return;
    if (!(await doubts.check())) return;
    setReplaced(undefined);
    const { booking, notes = [] } = (await write.run(wish)) ?? {};
    if (!booking) return;
    const state: JustBooked = {
      revision: `${booking.revision}`,
      notes,
    };
    if (isOnly || wish.holdS) void navigate(`/orders/${booking.id}`, { state });
    else onClose();
  }

  // A refusal is the last thing in the dialog, which may be taller than the screen.
  useEffect(() => {
    if (problem || doubts.open.length > 0) body.current?.lastElementChild?.scrollIntoView({ block: 'nearest' });
  }, [problem, option, server, doubts.open.length, last]);
  const drawings = row.draft.drawings.length;
  const before = replaced && `${format.money(replaced.price?.totalFen ?? 0)}, ${format.dateTime(replaced.promisedByS)}`;
  const footer = (
    <div className="checkout-foot">
      <Space.Compact>
        <Button disabled={pending} onClick={() => buy({ holdS })}>
          {t('Hold', '先预留')}
        </Button>
        <Select
          aria-label={t('Length of the hold', '预留时长')}
          value={holdS}
          options={[1, 4, 24].map((hours) => ({ value: hours * 3600, label: format.duration(hours * 3600) }))}
          popupMatchSelectWidth={false}
          onChange={setHoldS}
        />
      </Space.Compact>
      <Button type="primary" loading={pending} onClick={() => buy({ holdS: 0 })}>
        {t(
          `Book for ${format.money(option.price?.totalFen ?? 0)}`,
          `确认下单 ${format.money(option.price?.totalFen ?? 0)}`,
        )}
      </Button>
    </div>
  );
  return (
    <Modal
      open
      title={t('Review and book', '确认订单')}
      width={620}
      className="draft-dialog"
      mask={{ closable: false }}
      closable={!pending}
      footer={footer}
      onCancel={() => pending || onClose()}
    >
      <div className="stack" ref={body}>
        <div className="muted">
          {names.materialName(order.material)} · {format.number(order.quantity)} {t('pcs', '件')} ·{' '}
          {order.route.map(({ className }) => names.className(className)).join(' → ')} ·{' '}
          {drawings ? t(`Drawings: ${drawings}`, `图纸 ${drawings} 份`) : t('No drawing', '未上传图纸')}
        </div>
        <Notes notes={quote.response?.notes.filter(({ code }) => PLANT_NOTES.includes(code)) ?? []} />
        <OptionCard option={option} order={order} notes={quote.response?.notes ?? []} />
        {form.fields}
        <Scope order={order} />
        <Terms terms={option.commercialTerms} />
        {isStale && before && !isHoldTooLong ? (
          <Alert
            type="warning"
            showIcon
            title={t('That option is no longer available, and nothing was booked.', '所选方案已失效，尚未下单。')}
            description={t(
              `It was ${before}. Check the new price, date and terms above, then book again.`,
              `原方案为 ${before}。请核对上方的最新价格、交期和条款后再下单。`,
            )}
          />
        ) : (
          problem && !isHoldTooLong && <Failure problem={problem} />
        )}
        {isHoldTooLong && (
          <Alert
            type="warning"
            showIcon
            title={t(
              'Work starts only after a hold ends, so this hold would miss the promised date.',
              '预留结束后才能开工，按此预留时长无法保证上述交期。',
            )}
            description={
              <Button onClick={() => buy({ holdS, anyDate: true })}>
                {t('Hold with a later date', '顺延交期并预留')}
              </Button>
            }
          />
        )}
        {last && doubts.open.length > 0 && (
          <Alert
            type="warning"
            showIcon
            title={doubts.open.map((text) => (
              <div key={text}>{text}</div>
            ))}
            description={
              <Button
                onClick={() => {
                  doubts.confirm();
                  void buy({ holdS: last.holdS, anyDate: last.anyDate });
                }}
              >
                {t('Continue anyway', '仍然继续')}
              </Button>
            }
          />
        )}
      </div>
    </Modal>
  );
}
