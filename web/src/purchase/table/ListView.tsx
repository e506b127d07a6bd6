import { Alert, Button, Progress } from 'antd';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { problemOf } from '../../api/problem';
import { useWrite } from '../../api/useWrite';
import { type OrderList, OrderListStatus } from '../../gen/millpool/v1/order_list_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Terms } from '../../orders/Terms';
import { Figures } from '../../ui/Figures';
import { Loaded } from '../../ui/Loaded';
import { ProblemAlert } from '../../ui/ProblemAlert';
import { Section } from '../../ui/Section';
import { ListRows } from './ListRows';
import { isRunning, listService, statusText, useList } from './lists';

function Totals({ list: { onTime, late, refused, priceFen } }: { list: OrderList }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  return (
    <Figures
      figures={[
        { label: t('On time', '按期交付'), value: format.number(onTime) },
        { label: t('Late', '晚于交期'), value: format.number(late), isAlarming: late > 0 },
        { label: t('Cannot be booked', '无法下单'), value: format.number(refused), isAlarming: refused > 0 },
        { label: t('Total price', '合计金额'), value: format.money(priceFen) },
      ]}
    />
  );
}

function Status({ list }: { list: OrderList }): ReactNode {
  const t = useT();
  const title = statusText(list, t);
  if (isRunning(list)) {
    return (
      <div>
        <strong role="status">{title}</strong>
        <Progress percent={list.progressPercent} status="active" aria-label={t('Progress', '进度')} />
        <div className="muted">
          {t(
            'This continues if you close the page. You will find it under Purchases.',
            '关闭页面不会中断，稍后可在“采购”中查看结果。',
          )}
        </div>
      </div>
    );
  }
  if (list.status === OrderListStatus.PLANNED) {
    const rule = t(
      'No order will be booked later or at a higher price than shown. Nothing is reserved until you book.',
      '下单后的交期不会晚于、价格不会高于下表。下单前不占用产能。',
    );
    return <Alert type="info" showIcon title={title} description={rule} />;
  }
  if (list.booked === list.orders) return <Alert type="success" showIcon title={title} />;
  const rest = t(
    'To book the rest, import the table again. No order is booked twice.',
    '其余订单可再次导入表格后提交，已下单的不会重复。',
  );
  return <Alert type="warning" showIcon title={title} description={rest} />;
}

/** A list from planning to its bookings. It needs only the id, so it works after a reload and on another device. */
export function ListView({ listId, onBack }: { listId: string; onBack(): void }): ReactNode {
  const [t, query] = [useT(), useList(listId)];
  const book = useWrite<void, unknown>(() => listService.bookOrderList({ listId }).then(() => query.refetch()));
  const cancel = useWrite<void, unknown>(() => listService.cancelOrderList({ listId }));
  const problem = (query.error ? problemOf(query.error) : undefined) ?? cancel.problem ?? book.problem;
  const back = <Button onClick={onBack}>{t('Back', '返回')}</Button>;
  const outdated = {
    UNKNOWN_ID: t(
      'This list is no longer available. Quote the table again; no order is booked twice.',
      '该批次已失效，请返回表格重新报价；已下单的不会重复。',
    ),
    REVISION_MISMATCH: t(
      'The terms have changed, and nothing was booked. Quote the table again.',
      '商务条款已变更，尚未下单。请返回表格重新报价。',
    ),
  }[problem?.reason ?? ''];
  if (outdated) return <Alert type="warning" showIcon title={outdated} action={back} />;
  if (!query.data) return <Loaded query={query}>{() => null}</Loaded>;
  const { list, rows } = query.data;
  const isPreview = list.status === OrderListStatus.PLANNED;
  const bookable = rows.filter(({ option }) => option).length;
  return (
    <Section title={list.name}>
      <div className="stack">
        <Status list={list} />
        {(isPreview || list.status === OrderListStatus.BOOKED) && <Totals list={list} />}
        {isPreview && <Terms terms={list.commercialTerms} />}
        {rows.length > 0 && <ListRows rows={rows} isPreview={isPreview} />}
        <div className="import-actions">
          <ProblemAlert problem={problem} style={{ width: '100%', margin: 0 }} />
          {list.booked > 0 && <Link to="/purchases">{t('See your orders', '查看订单')}</Link>}
          {isRunning(list) && (
            <Button danger loading={cancel.pending} onClick={() => void cancel.run()}>
              {t('Stop', '停止')}
            </Button>
          )}
          {isPreview ? (
            <>
              <Button
                loading={cancel.pending}
                disabled={book.pending}
                onClick={async () => (await cancel.run()) && onBack()}
              >
                {t('Discard', '放弃并返回')}
              </Button>
              <Button type="primary" disabled={bookable === 0} loading={book.pending} onClick={() => void book.run()}>
                {t(`Book (${bookable})`, `确认下单（${bookable} 个）`)}
              </Button>
            </>
          ) : (
            back
          )}
        </div>
      </div>
    </Section>
  );
}
