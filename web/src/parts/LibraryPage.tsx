import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { Link, useNavigate } from 'react-router';
import { useCatalogue } from '../api/catalogue';
import { usePerson } from '../auth/session';
import AddDialog from '../basket/AddDialog';
import { Files } from '../fulfilment/Files';
import type { Order } from '../gen/millpool/v1/booking_pb';
import type { LibraryPart } from '../gen/millpool/v1/parts_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { useFilter, useParam } from '../lib/useParam';
import { usePlants } from '../orders/api';
import { type Draft, emptyDraft, reorderOf } from '../orders/form/draft';
import { savedDraft } from '../orders/form/savedDraft';
import { stockText } from '../orders/stock';
import { FormDialog } from '../ui/FormDialog';
import { Loaded } from '../ui/Loaded';
import { Page } from '../ui/Page';
import { Pager } from '../ui/Pager';
import { SearchBox } from '../ui/SearchBox';
import { Section } from '../ui/Section';
import { libraryService } from './api';
import { partName } from './name';
import { PartDialog } from './PartDialog';
import { RouteTable } from './RouteTable';
import '../fulfilment/fulfilment.css';

function withMeasuredTimes({ order, measured }: LibraryPart): Order {
  const route = order!.route.map((step, index) => {
    const { setupS, runMsPerPiece } = measured.find(({ operation }) => operation === index) ?? step;
    return { ...step, setupS, runMsPerPiece };
  });
  return { ...order!, route };
}

function PartCard({ part, onEdit }: { part: LibraryPart; onEdit: (draft: Draft) => void }): ReactNode {
  const [t, format, names, { plantName }] = [useT(), useFormat(), useCatalogue(), usePlants()];
  const [person, navigate, [isRemoving, setRemoving]] = [usePerson(), useNavigate(), useState(false)];
  const [isAdding, setAdding] = useState(false);
  const [order, name] = [part.order!, partName(part.order?.details)];
  function repeat(repeated: Order): void {
    savedDraft(person).set(reorderOf(repeated));
    void navigate('/quote');
  }
  const hint = joined(
    part.isLatest ? '' : t('Earlier revision', '旧版本'),
    names.materialName(order.material),
    stockText(order),
    order.supplies?.material && t('Material from the plant', '包工包料'),
    part.isSaved ? t('Saved by you', '手动保存') : t('As last ordered', '同最近一次订单'),
  );
  const actions = (
    <>
      <Button type={part.isLatest ? 'primary' : 'default'} onClick={() => repeat(order)}>
        {t('Order again', '再次下单')}
      </Button>
      {part.measured.length > 0 && (
        <Button onClick={() => repeat(withMeasuredTimes(part))}>
          {t('Order with measured times', '按实测工时下单')}
        </Button>
      )}
      <Button onClick={() => setAdding(true)}>{t('Add to basket', '加入采购清单')}</Button>
      <Button onClick={() => onEdit(reorderOf(order))}>{t('Edit', '编辑')}</Button>
      <Button onClick={() => setRemoving(true)}>{t('Remove', '删除')}</Button>
    </>
  );
  return (
    <Section title={name} hint={hint} actions={actions}>
      <div className="draft-fields">
        <RouteTable order={order} measured={part.measured} />
        <Files bookingId="parts" files={order.details?.drawings ?? []} />
        {[...part.lots].reverse().map(({ bookingId, plantIds, pieces, finishedAtS }) => {
          const plants = plantIds.map(plantName).join(t(', ', '、'));
          return (
            <Link key={bookingId} to={`/orders/${bookingId.split('-')[0]}`}>
              {joined(format.date(finishedAtS), t(`${pieces} pcs made at ${plants}`, `${plants}完工 ${pieces} 件`))}
            </Link>
          );
        })}
      </div>
      {isAdding && <AddDialog draft={reorderOf(order)} onClose={() => setAdding(false)} />}
      {isRemoving && (
        <FormDialog
          danger
          title={t(`Remove ${name}?`, `删除 ${name}？`)}
          action={t('Remove', '删除')}
          send={(_, requestId) =>
            libraryService.removePart({ requestId, number: part.number, revision: part.revision })
          }
          onClose={() => setRemoving(false)}
        >
          <p>{t('Your orders and their drawings stay as they are.', '已有订单及其图纸不受影响。')}</p>
        </FormDialog>
      )}
    </Section>
  );
}

export default function LibraryPage(): ReactNode {
  const [t, [token], [words, setWords], [edited, setEdited]] = [
    useT(),
    useParam('page'),
    useFilter('q'),
    useState<Draft>(),
  ];
  const query = useQuery({
    queryKey: ['parts', 'page', words, token],
    queryFn: () => libraryService.listParts({ query: words.slice(0, 100), page: { size: 20, token } }),
    placeholderData: keepPreviousData,
  });
  const actions = (
    <>
      <SearchBox label={t('Part number or material', '图号或材料')} value={words} onChange={setWords} />
      <Button onClick={() => setEdited(emptyDraft())}>{t('Add a part', '添加零件')}</Button>
    </>
  );
  const hint = t(
    'An order with a part number is kept here. A repeat, also in a spreadsheet, needs only number, quantity and date.',
    '填写了图号的订单会自动存入零件库。复购（含表格导入）只需图号、数量和交期。',
  );
  return (
    <Page title={t('Part library', '零件库')} hint={hint} actions={actions}>
      <Loaded query={query}>
        {({ parts, nextPageToken }) => (
          <div className="stack">
            {parts.length === 0 && (
              <div className="panel empty-note">
                {words ? t('No part matches.', '没有匹配的零件。') : t('No parts yet.', '暂无零件。')}
              </div>
            )}
            {parts.map((part) => (
              <PartCard key={`${part.number}\n${part.revision}`} part={part} onEdit={setEdited} />
            ))}
            <Pager next={nextPageToken} />
          </div>
        )}
      </Loaded>
      {edited && <PartDialog initial={edited} onClose={() => setEdited(undefined)} />}
    </Page>
  );
}
