import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Button, Modal } from 'antd';
import { type ReactNode, useState } from 'react';
import { Link } from 'react-router';
import { useCatalogue } from '../api/catalogue';
import { Files } from '../fulfilment/Files';
import type { Order } from '../gen/millpool/v1/booking_pb';
import type { LibraryPart } from '../gen/millpool/v1/parts_pb';
import { useT } from '../i18n';
import { useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { useFilter, useParam } from '../lib/useParam';
import { usePlants } from '../orders/api';
import { type Draft, emptyDraft, reorderOf } from '../orders/form/draft';
import { stockText } from '../orders/stock';
import { repeatOf } from '../purchase/model/repeat';
import type { RowSeed } from '../purchase/model/row';
import { FormDialog } from '../ui/FormDialog';
import { Loaded } from '../ui/Loaded';
import { Pager } from '../ui/Pager';
import { SearchBox } from '../ui/SearchBox';
import { Section } from '../ui/Section';
import { libraryService } from './api';
import { LastPriceText } from './LastPriceText';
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

interface CardProps {
  part: LibraryPart;
  onAdd: (seed: RowSeed) => void;
  onEdit: (draft: Draft) => void;
}

function PartCard({ part, onAdd, onEdit }: CardProps): ReactNode {
  const [t, format, names, { plantName }] = [useT(), useFormat(), useCatalogue(), usePlants()];
  const [isRemoving, setRemoving] = useState(false);
  const [order, name] = [part.order!, partName(part.order?.details)];
  const { lastPrice } = part;
  const repeat = (repeated: Order): void => onAdd(repeatOf(repeated, !!lastPrice));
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
        {t('Add to the purchase', '加入采购单')}
      </Button>
      {!lastPrice && part.measured.length > 0 && (
        <Button onClick={() => repeat(withMeasuredTimes(part))}>
          {t('Add with measured times', '按实测工时加入')}
        </Button>
      )}
      {!lastPrice && <Button onClick={() => onEdit(reorderOf(order))}>{t('Edit', '编辑')}</Button>}
      <Button onClick={() => setRemoving(true)}>{t('Remove', '删除')}</Button>
    </>
  );
  return (
    <Section title={name} hint={hint} actions={actions}>
      <div className="draft-fields">
        {lastPrice ? (
          <div>
            <LastPriceText price={lastPrice} />
          </div>
        ) : (
          <RouteTable order={order} measured={part.measured} />
        )}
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

/** The company's parts: to buy again, and to keep up. */
export default function LibraryDialog({
  onAdd,
  onClose,
}: Pick<CardProps, 'onAdd'> & { onClose: () => void }): ReactNode {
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
      <Button onClick={() => setEdited(emptyDraft())}>{t('Save a new part', '新建零件')}</Button>
    </>
  );
  const hint = t(
    'Every named part that you order is kept here. A repeat, also in a spreadsheet, needs only number, quantity and date.',
    '有名称或图号的零件下单后会自动存入零件库。复购（含表格导入）只需图号、数量和交期。',
  );
  return (
    <Modal
      open
      title={t('Part library', '零件库')}
      width={860}
      className="draft-dialog"
      footer={null}
      onCancel={onClose}
    >
      <div className="stack">
        <div className="muted">{hint}</div>
        <div className="row">{actions}</div>{' '}
        <Loaded query={query}>
          {({ parts, nextPageToken }) => (
            <div className="stack">
              {parts.length === 0 && (
                <div className="panel empty-note">
                  {words ? t('No part matches.', '没有匹配的零件。') : t('No parts yet.', '暂无零件。')}
                </div>
              )}
              {parts.map((part) => (
                <PartCard key={`${part.number}\n${part.revision}`} part={part} onAdd={onAdd} onEdit={setEdited} />
              ))}
              <Pager next={nextPageToken} />
            </div>
          )}
        </Loaded>
        {edited && <PartDialog initial={edited} onClose={() => setEdited(undefined)} />}
      </div>
    </Modal>
  );
}
