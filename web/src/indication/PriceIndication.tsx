import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Checkbox } from 'antd';
import { type ReactNode, useState } from 'react';
import { problemOf } from '../api/problem';
import { NoIndication } from '../gen/millpool/v1/indication_pb';
import { type Translate, useT } from '../i18n';
import type { Finding } from '../inspect/findings';
import { useFormat } from '../lib/format';
import { ProblemAlert } from '../ui/ProblemAlert';
import { type Blank, blankOf, faultOf, type ModelFault } from './blank';
import { indicationQuery, type Lot, rangeText } from './range';
import './indication.css';

const QUANTITY_MAX = 1_000_000;

interface Props extends Lot {
  /** The row's STEP file. Nothing is shown without one. */
  finding: Finding | undefined;
  /** The row's blank; by default the block or bar around the model. */
  blank?: Blank;
  /** Pass both to keep the buyer's answer with the row. */
  isSolid?: boolean;
  onSolidChange?: (isSolid: boolean) => void;
}

type Reason = ModelFault | NoIndication;

function reasonText(reason: Reason, t: Translate): string {
  switch (reason) {
    case 'unreadable':
      return t('the model cannot be read', '模型无法读取');
    case 'assembly':
      return t('the model is an assembly, not one part', '该模型是装配体，不是单个零件');
    case 'incomplete':
      return t('the model cannot be measured reliably', '无法准确测量该模型');
    case NoIndication.MATERIAL:
      return t('there are no figures for this material', '缺少该材料的估价数据');
    case NoIndication.TOO_LARGE:
      return t('the blank is longer than 1,000 mm', '毛坯尺寸超过 1000 mm');
    default:
      return t('the blank is not solid block or bar', '毛坯不是实心方料或棒料');
  }
}

function Missing({ reason }: { reason: Reason }): ReactNode {
  const t = useT();
  const why = reasonText(reason, t);

  return (
    <span className="muted">
      {t(`No price indication: ${why}. You can still ask plants.`, `暂无参考价：${why}。仍可向工厂询价。`)}
    </span>
  );
}

function Range({ material, quantity, withMaterial, blank }: Lot & { blank: Blank }): ReactNode {
  const t = useT();
  const format = useFormat();
  const query = useQuery({
    ...indicationQuery({ material, quantity, withMaterial }, blank),
    placeholderData: keepPreviousData,
  });

  const found = query.data;
  if (!found) {
    return query.error && <ProblemAlert problem={problemOf(query.error)} onRetry={() => void query.refetch()} />;
  }
  if (found.reason) return <Missing reason={found.reason} />;

  const range = (pieces: number): string =>
    rangeText(found.lowFenPerPiece * BigInt(pieces), found.highFenPerPiece * BigInt(pieces), format);
  const pieces = format.number(quantity);

  return (
    <>
      <span>
        {t('Indication', '参考价')} <strong>{range(1)}</strong>
        {t(' each', '/件')}
        {quantity > 1 &&
          !query.isPlaceholderData &&
          t(`, ${range(quantity)} for ${pieces}`, `，${pieces} 件共 ${range(quantity)}`)}
      </span>
      <small className="muted">
        {found.isCalibrated
          ? t("Estimated from its size and this alliance's prices, ", '按尺寸和本联盟成交价估算，')
          : t('Estimated from its size alone, ', '仅按尺寸估算，')}
        {withMaterial ? t('with material. ', '含材料。') : t('without material. ', '不含材料。')}
        {t('It cannot be booked; a plant sets the price.', '不能据此下单，以工厂报价为准。')}
      </small>
    </>
  );
}

/** A rough price for one part of a purchase, or the reason why there is none. */
export function PriceIndication({ finding, blank, isSolid, onSolidChange, ...lot }: Props): ReactNode {
  const t = useT();
  const [isTicked, setIsTicked] = useState(true);
  if (!finding) return null;

  const fault = faultOf(finding);
  const isFromSolid = isSolid ?? isTicked;
  const hasQuantity = Number.isInteger(lot.quantity) && lot.quantity >= 1 && lot.quantity <= QUANTITY_MAX;

  const result = (): ReactNode => {
    if (fault) return <Missing reason={fault} />;
    if (!isFromSolid) return <Missing reason={NoIndication.NOT_SOLID} />;
    if (lot.material.trim() && hasQuantity) return <Range {...lot} blank={blank ?? blankOf(finding.model!)} />;
    return (
      <span className="muted">
        {t('Enter a material and a quantity to see a rough price.', '填写材料和数量后即可看到参考价。')}
      </span>
    );
  };

  return (
    <div className="indication" role="group" aria-label={t('Price indication', '参考价')}>
      {result()}
      {!fault && (
        <Checkbox checked={isFromSolid} onChange={({ target }) => (onSolidChange ?? setIsTicked)(target.checked)}>
          {t('Cut from solid block or bar', '由实心方料或棒料加工')}
        </Checkbox>
      )}
    </div>
  );
}
