import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { Pill } from '../../ui/Pill';
import { type Column, PlainTable } from '../../ui/PlainTable';
import { type Day, type DayRange, isInherited } from './days';
import { weekdayName } from './shifts';

interface Props {
  ranges: DayRange[];
  /** Ranges that are the alliance's are marked. */
  allianceDays?: Day[];
  onRemove?(range: DayRange): void;
}

/** Holidays and make-up workdays. */
export function DayTable({ ranges, allianceDays = [], onRemove }: Props): ReactNode {
  const [t, format] = [useT(), useFormat()];
  const date = (day: string): string => format.date(Date.parse(`${day}T12:00Z`) / 1000, 'UTC');
  const kind = ({ worksAsWeekday: day }: DayRange): ReactNode =>
    day ? (
      <Pill tone="info">{t(`Works as ${weekdayName(t, day)}`, `按${weekdayName(t, day)}上班`)}</Pill>
    ) : (
      <Pill tone="warning">{t('Holiday', '放假')}</Pill>
    );
  const remove: Column<DayRange> = {
    title: t('Actions', '操作'),
    isFigure: true,
    cell: (range) => <Button onClick={() => onRemove?.(range)}>{t('Remove', '删除')}</Button>,
  };
  return (
    <PlainTable
      label={t('Holidays and make-up workdays', '节假日与调休')}
      rows={ranges}
      columns={[
        {
          title: t('Dates', '日期'),
          cell: ({ first, last }) => (first === last ? date(first) : `${date(first)} – ${date(last)}`),
        },
        {
          title: t('Kind and name', '安排'),
          cell: (range) => (
            <>
              {kind(range)} {range.name}
              {isInherited(range, allianceDays) && (
                <div className="small-print">{t('From the alliance', '沿用联盟日历')}</div>
              )}
            </>
          ),
        },
        ...(onRemove ? [remove] : []),
      ]}
    />
  );
}
