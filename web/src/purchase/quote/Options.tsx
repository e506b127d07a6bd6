import type { ReactNode } from 'react';
import type { Note, Option, Order } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { Scope } from '../../orders/Scope';
import { makersOption } from '../../parts/preference';
import { cheapestOnTime, objectiveName, OBJECTIVES, winsOf } from './objectives';
import { OptionCard } from './OptionCard';

interface Props {
  options: Option[];
  order: Order;
  notes: Note[];
  disabled: boolean;
  onChoose: (option: Option) => void;
}

/** The fastest, cheapest and greenest options side by side, and the compromises between them folded away. */
export function Options({ options, order, notes, disabled, onChoose }: Props): ReactNode {
  const t = useT();
  const familiar = makersOption(options, order);
  const best = OBJECTIVES.map((objective) => options.find((option) => winsOf(option).includes(objective)));
  const punctual = cheapestOnTime(options, order.dueS);
  const winners = [...new Set([familiar, ...best, punctual].flatMap((option) => option ?? []))];
  const others = options.filter((option) => !winners.includes(option));

  const several = winners.map(winsOf).find((objectives) => objectives.length > 1);
  const wins = (several ?? []).map((objective) => objectiveName(objective, t));
  const list = new Intl.ListFormat(t('en-GB', 'zh-CN')).format(wins).toLowerCase();

  const cards = (shown: Option[]): ReactNode => (
    <div className="option-cards">
      {shown.map((option, index) => (
        <OptionCard
          key={index}
          option={option}
          order={order}
          notes={notes}
          hasMadePart={option === familiar}
          isCheapestOnTime={option === punctual}
          disabled={disabled}
          onChoose={() => onChoose(option)}
        />
      ))}
    </div>
  );
  return (
    <>
      {cards(winners)}
      {several && (
        <div className="muted">{t(`One option is the ${list} at once.`, `同一个方案同时做到了${list}。`)}</div>
      )}
      {others.length > 0 && (
        <details className="draft-more">
          <summary>{t(`Other options (${others.length})`, `其他方案（${others.length}）`)}</summary>
          {cards(others)}
        </details>
      )}
      <Scope order={order} />
    </>
  );
}
