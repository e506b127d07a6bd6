import { DeleteOutlined } from '@ant-design/icons';
import { useIsFetching } from '@tanstack/react-query';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useParams } from 'react-router';
import type { SupplyRate } from '../../gen/millpool/v1/supplies_pb';
import { type Translate, useT } from '../../i18n';
import { useOpenDialog } from '../../ui/DialogHost';
import { LinkButton } from '../../ui/LinkButton';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { Section } from '../../ui/Section';
import { usePlants } from '../plants/chosen';
import { usePriceList } from './api';
import { PasteDialog, type Prices, RateDialog, RemoveDialog } from './dialogs';
import { RateLine } from './RateLine';
import { type Kind, kindName, KINDS, ratesOf } from './rates';
import './prices.css';

function hintOf(kind: Kind, t: Translate): string {
  return {
    materials: t(
      'You buy the blanks, and the buyer sends nothing. At ¥6.50/kg, 20 blanks of 4 kg add ¥520. A grade’s price comes before its group’s.',
      '包工包料：本厂备料，按毛坯重量计价。如每公斤 6.5 元，20 件 4 公斤的毛坯计 520 元。可按牌号或大类定价，牌号优先。',
    ),
    outsideSteps: t(
      'Heat treatment or finishes that you arrange and pay for.',
      '热处理、表面处理等，由本厂联系外协厂并付款。',
    ),
    delivery: t('You bring the finished parts to the buyer.', '完工后由本厂把成品送到需求方。'),
  }[kind];
}

function Rates(prices: Prices): ReactNode {
  const [t, open, { list, kind }] = [useT(), useOpenDialog(), prices];
  // A dialog keeps the list that it was opened with, so none opens while the last change is being read back.
  const disabled = useIsFetching({ queryKey: ['price-list'] }) > 0;
  const rates = ratesOf(list, kind);
  const edit = (rate?: SupplyRate): void => open((close) => <RateDialog {...prices} rate={rate} onClose={close} />);
  return (
    <Section title={kindName(kind, t)} hint={hintOf(kind, t)}>
      <ul className="rate-list">
        {rates.map((rate) => (
          <li key={rate.name}>
            <RateLine kind={kind} rate={rate} />
            <Button disabled={disabled} onClick={() => edit(rate)}>
              {t('Edit', '编辑')}
            </Button>
            <Button
              aria-label={t('Remove', '删除')}
              icon={<DeleteOutlined aria-hidden />}
              disabled={disabled}
              onClick={() => open((close) => <RemoveDialog {...prices} rate={rate} onClose={close} />)}
            />
          </li>
        ))}
      </ul>
      <div className="row">
        {(kind !== 'delivery' || rates.length === 0) && (
          <Button disabled={disabled} onClick={() => edit()}>
            {t('Add a price', '添加价格')}
          </Button>
        )}
        {kind !== 'delivery' && (
          <Button
            disabled={disabled}
            onClick={() => open((close) => <PasteDialog {...prices} kind={kind} onClose={close} />)}
          >
            {t('Paste from Excel', '从 Excel 粘贴')}
          </Button>
        )}
      </div>
    </Section>
  );
}

/** A plant's prices for material, outside steps and delivery. */
export default function PriceListPage(): ReactNode {
  const [t, plantId = ''] = [useT(), useParams().plantId];
  const name = usePlants().data?.find(({ id }) => id === plantId)?.name ?? plantId;
  const query = usePriceList(plantId);
  return (
    <Page
      title={t('Price list', '包料价目表')}
      hint={t(
        `What ${name} provides besides machining. Prices include VAT, and changes apply to new jobs only.`,
        `${name}在加工之外可提供的材料、外协和送货。价格均含税，修改只影响之后的新任务。`,
      )}
      actions={<LinkButton to="/plants">{t('Back', '返回')}</LinkButton>}
    >
      <Loaded query={query}>
        {(list) => (
          <div className="stack plant-cards">
            {KINDS.map((kind) => (
              <Rates key={kind} plantId={plantId} list={list} kind={kind} />
            ))}
          </div>
        )}
      </Loaded>
    </Page>
  );
}
