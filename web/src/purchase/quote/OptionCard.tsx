import { Button } from 'antd';
import type { ReactNode } from 'react';
import { type Note, Objective, type Option, type Order } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { confidenceText } from '../../learning/confidence';
import { useFormat } from '../../lib/format';
import { PlantLinks } from '../../orders/PlantLinks';
import { PriceFacts } from '../../orders/PriceFacts';
import { promiseName } from '../../orders/supplies';
import { unitPriceFen } from '../../orders/unitPrice';
import { OvertimeNote } from '../../overtime/OvertimeNote';
import { Pill, type Tone } from '../../ui/Pill';
import { objectiveName, winsOf } from './objectives';

const TONES: Partial<Record<Objective, Tone>> = {
  [Objective.FASTEST]: 'info',
  [Objective.CHEAPEST]: 'warning',
  [Objective.GREENEST]: 'good',
};

/** The forecast trusts the stated times, so its confidence means nothing beside these notes. */
const SHORT_TIMES = ['TIMES_BELOW_ESTIMATE', 'TIMES_TOO_SHORT'];

interface Props {
  option: Option;
  order: Order;
  /** Those of its quote. */
  notes: Note[];
  /** Without it the card has no button. */
  onChoose?: () => void;
  disabled?: boolean;
  hasMadePart?: boolean;
  isCheapestOnTime?: boolean;
}

export function OptionCard({
  option,
  order,
  notes,
  onChoose,
  disabled,
  hasMadePart,
  isCheapestOnTime,
}: Props): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const { quantity, dueS, supplies } = order;
  const wins = winsOf(option);
  const plainTitle = isCheapestOnTime ? t('Best price on time', '按期最省') : t('Alternative', '其他方案');
  const title = wins.map((objective) => objectiveName(objective, t)).join(', ') || plainTitle;
  const subLots = Math.max(...option.assignments.map(({ subLot }) => subLot));
  const total = Number(option.price?.totalFen);
  const planned = format.dateTime(option.likelyByS || option.completesAtS);
  const isDoubtful = notes.some(({ code }) => SHORT_TIMES.includes(code));
  const confidence = !isDoubtful && option.confidenceBp > 0 && confidenceText(option.confidenceBp);
  const late = option.promisedByS > dueS && format.duration(option.promisedByS - dueS);

  return (
    <article className="option-card" aria-label={title}>
      <div className="badges">
        {hasMadePart && <Pill tone="good">{t('Has made this part', '做过该零件')}</Pill>}
        {wins.length === 0 && !hasMadePart && <Pill>{title}</Pill>}
        {wins.map((objective) => (
          <Pill key={objective} tone={TONES[objective]}>
            {objectiveName(objective, t)}
          </Pill>
        ))}
        {option.overtime.length > 0 && <Pill>{t('With overtime', '含加班')}</Pill>}
      </div>
      <div className="headline">
        <div>
          <div className="price figure">{format.money(total)}</div>
          <div className="muted">
            {format.money(unitPriceFen(option.price!, quantity))} {t('each', '/ 件')}
          </div>
        </div>
        <div>
          <div className="muted">{promiseName(supplies?.delivery, t)}</div>
          <strong className="promise">{format.dateTime(option.promisedByS)}</strong>
          {isDoubtful && <div className="muted">{t('If your times are right', '前提是所填工时无误')}</div>}
          {confidence && <div className="muted">{t(`${confidence} confidence`, `按期概率 ${confidence}`)}</div>}
          <div className="muted planned">
            {t(
              `${confidence ? 'Likely' : 'Planned'}: ${planned}`,
              `预计 ${planned} ${supplies?.delivery ? '到货' : '完工'}`,
            )}
          </div>
          {late && <div className="late">{t(`${late} after your due date`, `比期望交期晚 ${late}`)}</div>}
        </div>
      </div>
      <div className="breakdown">
        <PriceFacts price={option.price} carbon={option.carbon} />
        <div>
          <span className="muted">{t('Made at ', '承制工厂：')}</span>
          <PlantLinks ids={option.assignments.map(({ plantId }) => plantId)} />
          {subLots > 1 && t(`, in ${subLots} sub-lots`, `，分 ${subLots} 个子批次`)}
        </div>
      </div>
      <OvertimeNote option={option} />
      {onChoose && (
        <Button block type="primary" disabled={disabled} onClick={onChoose}>
          {t('Choose', '选择此方案')}
        </Button>
      )}
    </article>
  );
}
