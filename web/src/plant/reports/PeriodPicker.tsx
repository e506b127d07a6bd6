import { Input, Segmented } from 'antd';
import { type ReactNode, useState } from 'react';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { addDays, DAY_S, isDate, midnight, wallDate } from '../common/time';

/** The last so many days, with today; or the days from `first` to `last`. */
export type Period = number | { first: string; last: string };

export function rangeOf(period: Period, zone: string): { fromS: bigint; untilS: bigint } {
  if (typeof period === 'number') return { fromS: BigInt(nowS() - (period - 1) * DAY_S - 1), untilS: 0n };
  return { fromS: BigInt(midnight(period.first, zone)), untilS: BigInt(midnight(addDays(period.last, 1), zone)) };
}

interface Props {
  period: Period;
  zone: string;
  onChange(period: Period): void;
}

export function PeriodPicker({ period, zone, onChange }: Props): ReactNode {
  const t = useT();
  const today = wallDate(nowS(), zone);
  const [dates, setDates] = useState({ first: addDays(today, -6), last: today });
  const isValid = ({ first, last }: typeof dates): boolean =>
    isDate(first) && isDate(last) && first <= last && first <= today;
  const edit = (next: typeof dates): void => {
    setDates(next);
    if (isValid(next)) onChange(next);
  };
  const date = (key: keyof typeof dates, label: string): ReactNode => (
    <Input
      type="date"
      aria-label={label}
      max={today}
      value={dates[key]}
      status={isValid(dates) ? undefined : 'error'}
      onChange={(event) => edit({ ...dates, [key]: event.target.value })}
    />
  );
  return (
    <div className="row report-period">
      <Segmented
        aria-label={t('Period', '统计周期')}
        value={typeof period === 'number' ? period : 0}
        onChange={(days) => (days ? onChange(days) : edit(isValid(dates) ? dates : { first: today, last: today }))}
        options={[
          { value: 1, label: t('Today', '今天') },
          ...[7, 30, 90].map((days) => ({ value: days, label: t(`${days} days`, `近 ${days} 天`) })),
          { value: 0, label: t('Dates', '自定义') },
        ]}
      />
      {typeof period !== 'number' && (
        <div className="row">
          {date('first', t('First day', '开始日期'))} – {date('last', t('Last day', '结束日期'))}
          {!isValid(dates) && (
            <span role="alert">
              {t('Choose a first day that is not after the last day or today.', '开始日期不能晚于结束日期或今天。')}
            </span>
          )}
        </div>
      )}
    </div>
  );
}
