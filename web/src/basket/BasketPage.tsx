import { create, toJsonString } from '@bufbuild/protobuf';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Alert, Button, Input } from 'antd';
import type { ReactNode } from 'react';
import { useNavigate } from 'react-router';
import { useCatalogue, useCatalogueQuery } from '../api/catalogue';
import { useFulfilmentRules, usePolicy } from '../api/policy';
import { problemOf } from '../api/problem';
import { useWrite } from '../api/useWrite';
import { type Basket, BasketSchema, type BasketTotals } from '../gen/millpool/v1/quotation_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { emptyDraft, withDefaults } from '../orders/form/draft';
import { readDraft } from '../orders/form/read';
import { quotationService } from '../quotations/api';
import { Facts } from '../ui/Facts';
import { Fold } from '../ui/Fold';
import { LinkButton } from '../ui/LinkButton';
import { Loaded } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { ProblemAlert } from '../ui/ProblemAlert';
import { Section } from '../ui/Section';
import { LineCard } from './LineCard';
import { ObjectiveChoice } from './ObjectiveChoice';
import { useBasket } from './store';
import { UnreadableAlert } from './UnreadableAlert';
import './basket.css';

/** The totals, which are absent while they are out of date, and the way to a quotation. */
function Summary({ basket, totals }: { basket: Basket; totals?: BasketTotals }): ReactNode {
  const [t, format, navigate] = [useT(), useFormat(), useNavigate()];
  const [{ requestId, lines, title, note }, store] = useBasket();
  const saving = useWrite(() => quotationService.saveQuotation({ requestId, basket, title, note }));
  async function save(search: string): Promise<void> {
    const { quotation } = (await saving.run(requestId)) ?? {};
    if (!quotation) return;
    await navigate(`/quotations/${quotation.number}${search}`);
    // A part without a price stays, so that it can be corrected.
    store.remove(
      lines.filter((_, at) => quotation.basket!.lines[at]?.prices.some(({ chosen, price }) => chosen && price)),
    );
  }
  const isPriced = !!totals && totals.refusedLines < basket.lines.length;
  return (
    <Section title={t('Total', '合计')}>
      <div className="draft-fields">
        <ObjectiveChoice value={basket.objective} onChange={(objective) => store.change({ objective })} />
        <div className="basket-total figure" role="status">
          {totals ? format.money(totals.totalFen) : '…'}
        </div>
        <Facts
          items={[
            [t('VAT included', '其中税额'), totals ? format.money(totals.vatFen) : '…'],
            [t('All promised by', '全部承诺完工'), totals ? format.dateTime(totals.promisedByS) : '…'],
          ]}
        />
        {!!totals?.refusedLines && (
          <Alert
            type="warning"
            showIcon
            title={t(
              `Parts without a price, and not in the total: ${totals.refusedLines}`,
              `有 ${totals.refusedLines} 项无法报价，未计入合计`,
            )}
          />
        )}
        <Fold title={t('Title and note for the quotation', '报价单的项目名称和备注')} isOpen={!!(title || note)}>
          <div className="draft-fields">
            <label className="draft-field">
              <span>{t('Title', '项目名称')}</span>
              <Input maxLength={100} value={title} onChange={({ target }) => store.change({ title: target.value })} />
            </label>
            <label className="draft-field">
              <span>{t('Note (plants do not see it)', '备注（工厂不可见）')}</span>
              <Input.TextArea
                rows={2}
                maxLength={1000}
                value={note}
                onChange={({ target }) => store.change({ note: target.value })}
              />
            </label>
          </div>
        </Fold>
        <ProblemAlert problem={saving.problem} style={{ margin: 0 }} />
        <Button type="primary" disabled={!isPriced} loading={saving.pending} onClick={() => save('')}>
          {t('Create quotation', '生成报价单')}
        </Button>
        <Button disabled={!isPriced || saving.pending} onClick={() => save('?dialog=book')}>
          {t('Review and book', '直接下单')}
        </Button>
        <div className="small-print">
          {t(
            'Either way, the parts move to a numbered quotation. Nothing is booked until you confirm.',
            '清单将转存为带编号的报价单，可打印送审；经您确认后才会下单。',
          )}
        </div>
      </div>
    </Section>
  );
}

function Lines(): ReactNode {
  const [t, { materials }, rules, [saved]] = [useT(), useCatalogue(), useFulfilmentRules(), useBasket()];
  const lines = saved.lines.map((line) => {
    // An earlier release may have stored the draft.
    const draft = { ...emptyDraft(), ...line.draft };
    return { line: { ...line, draft }, order: readDraft(withDefaults(draft, rules), materials, t).asTyped };
  });
  const basket = create(BasketSchema, {
    objective: saved.objective,
    lines: lines.map(({ line, order }) => ({ order, quantities: line.quantities })),
  });
  const keys = saved.lines.map(({ key }) => key);
  const query = useQuery({
    queryKey: ['basket', keys, toJsonString(BasketSchema, basket)],
    queryFn: async ({ signal }) => ({ keys, ...(await quotationService.priceBasket({ basket }, { signal })).basket! }),
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const { data, error, isPlaceholderData } = query;
  return (
    <div className="basket-columns">
      <div className="stack" aria-busy={query.isFetching}>
        {error && (
          <ProblemAlert problem={problemOf(error)} style={{ margin: 0 }} onRetry={() => void query.refetch()} />
        )}
        {lines.map(({ line, order }) => (
          <LineCard
            key={line.key}
            line={line}
            order={order}
            prices={data?.lines[data.keys.indexOf(line.key)]?.prices}
          />
        ))}
        <div className="small-print">
          {t(
            'The chosen quantities are planned together. The others are priced alone, and may change when you choose them.',
            '选中的数量已统一排产；其他数量为单独估价，选中后价格和交期可能变化。',
          )}
        </div>
      </div>
      <Summary basket={basket} totals={isPlaceholderData ? undefined : data?.totals} />
    </div>
  );
}

export default function BasketPage(): ReactNode {
  const [t, [{ lines, unreadable }], policy, catalogue] = [useT(), useBasket(), usePolicy(), useCatalogueQuery()];
  const actions = (
    <>
      <LinkButton to="/quote" type={lines.length ? 'default' : 'primary'}>
        {t('Add a part', '添加零件')}
      </LinkButton>
      <LinkButton to="/import">{t('Import', '批量导入')}</LinkButton>
      <LinkButton to="/quotations">{t('Quotations', '我的报价单')}</LinkButton>
    </>
  );
  return (
    <Page
      title={t('Basket', '采购清单')}
      hint={t(
        'Price and book several parts together. The basket is kept in this browser.',
        '多个零件一起报价、一起下单。清单保存在当前浏览器中。',
      )}
      actions={actions}
    >
      {unreadable && <UnreadableAlert unreadable={unreadable} />}
      {!unreadable && lines.length === 0 && (
        <div className="panel empty-note">
          {t(
            'The basket is empty. Add parts from a quote or from your part library.',
            '清单还是空的。请在“在线报价”或“零件库”中点“加入采购清单”。',
          )}
        </div>
      )}
      {lines.length > 0 && <Loaded query={policy}>{() => <Loaded query={catalogue}>{() => <Lines />}</Loaded>}</Loaded>}
    </Page>
  );
}
