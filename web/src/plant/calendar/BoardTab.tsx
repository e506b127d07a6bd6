import { LeftOutlined, RightOutlined } from '@ant-design/icons';
import { useQuery } from '@tanstack/react-query';
import { Button, Segmented } from 'antd';
import { type ReactNode, useState } from 'react';
import type { Machine } from '../../gen/millpool/v1/capacity_pb';
import type { Calendar } from '../../gen/millpool/v1/plant_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { Loaded } from '../../ui/Loaded';
import { planService, POLL_MS } from '../common/data';
import { PlantDisturbance } from '../common/PlantDisturbance';
import { addDays, HOUR_S, midnight, wallDate, weekdayOf } from '../common/time';
import { usePlant } from '../plants/chosen';
import { Board } from './Board';
import type { Selection, TimeAction } from './selection';
import { TimeDialog } from './TimeDialog';

function Legend(): ReactNode {
  const t = useT();
  const kinds = [
    ['board-lent', t('Lent', '已共享')],
    ['board-overtime', t('Overtime on offer', '可加班')],
    ['board-block', t('Blocked', '已占用')],
    ['board-down', t('Down', '停机')],
    ['board-work held', t('On hold', '预留')],
    ['board-work', t('Booked', '已排产')],
    ['board-work frozen', t('Frozen', '已锁定')],
    ['board-work running', t('Running', '加工中')],
    ['board-work paused', t('Paused', '已暂停')],
    ['board-work done', t('Finished, or a changeover', '已完工或换型')],
  ];
  return (
    <ul className="board-legend">
      {kinds.map(([className, name]) => (
        <li key={className}>
          <span className={className} /> {name}
        </li>
      ))}
    </ul>
  );
}

export function BoardTab({ machines, calendar }: { machines: Machine[]; calendar: Calendar }): ReactNode {
  const [t, format, { id: plantId, timeZone: zone }] = [useT(), useFormat(), usePlant()];
  const [date, setDate] = useState(() => wallDate(nowS(), zone));
  const [days, setDays] = useState(() => (innerWidth < 768 ? 1 : 7));
  const [dialog, setDialog] = useState<{ selection: Selection; action: TimeAction }>();
  const first = days === 1 ? date : addDays(date, 1 - weekdayOf(date));
  const dates = Array.from({ length: days }, (_, index) => addDays(first, index));
  const [fromS, untilS] = [midnight(first, zone), midnight(addDays(first, days), zone)];
  const plan = useQuery({
    queryKey: ['plant-plan', plantId, fromS, untilS],
    queryFn: () => planService.getPlan({ plantId, fromS: BigInt(fromS), untilS: BigInt(untilS) }),
    refetchInterval: POLL_MS,
  });

  function open(action: TimeAction): void {
    const startS = Math.max(Math.ceil(nowS() / HOUR_S) * HOUR_S, fromS + 8 * HOUR_S);
    const machineIds = machines.length === 1 ? [machines[0]!.id] : [];
    setDialog({ action, selection: { machineIds, startS, endS: startS + 4 * HOUR_S } });
  }

  const unit = days === 1 ? t('day', '天') : t('week', '周');
  return (
    <div className="panel">
      <div className="plant-head">
        <div className="row">
          <Button
            aria-label={t(`Previous ${unit}`, `前一${unit}`)}
            icon={<LeftOutlined aria-hidden />}
            onClick={() => setDate(addDays(date, -days))}
          />
          <Button onClick={() => setDate(wallDate(nowS(), zone))}>{t('Today', '今天')}</Button>
          <Button
            aria-label={t(`Next ${unit}`, `后一${unit}`)}
            icon={<RightOutlined aria-hidden />}
            onClick={() => setDate(addDays(date, days))}
          />
          <Segmented
            aria-label={t('Range', '显示范围')}
            value={days}
            onChange={setDays}
            options={[
              { value: 7, label: t('Week', '周') },
              { value: 1, label: t('Day', '日') },
            ]}
          />
          <h2 aria-live="polite">
            {format.date(fromS, zone)}
            {days > 1 && ` – ${format.date(untilS - 1, zone)}`}
          </h2>
        </div>
        <div className="row">
          <Button onClick={() => open('lend')}>{t('Lend time', '新增共享')}</Button>
          <Button onClick={() => open('block')}>{t('Block time', '占用时段')}</Button>
        </div>
      </div>
      <Loaded query={plan}>
        {(data) => (
          <Board
            dates={dates}
            machines={machines}
            plan={data}
            calendar={calendar}
            onSelect={(selection, action) => setDialog({ selection, action })}
            onDay={(day) => {
              setDate(day);
              setDays(days === 1 ? 7 : 1);
            }}
          />
        )}
      </Loaded>
      <Legend />
      <PlantDisturbance />
      {dialog && <TimeDialog {...dialog} blocks={calendar.blocks} onClose={() => setDialog(undefined)} />}
    </div>
  );
}
