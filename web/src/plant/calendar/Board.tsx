import type { CSSProperties, ReactNode } from 'react';
import { Link } from 'react-router';
import { OperationState } from '../../gen/millpool/v1/booking_pb';
import type { Machine } from '../../gen/millpool/v1/capacity_pb';
import type { GetPlanResponse, PlanEntry } from '../../gen/millpool/v1/plan_pb';
import type { Block, Calendar } from '../../gen/millpool/v1/plant_pb';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { useDispatchList, useOffers } from '../common/data';
import { period, type Span } from '../common/period';
import { addDays, midnight, secondsOf, wallDate, weekdayOf } from '../common/time';
import { useZone } from '../plants/chosen';
import { offeredOvertime, subtract } from './overtime';
import { likelyAction, type Selection, type TimeAction } from './selection';
import { weekdayName } from './shifts';
import { useDrag } from './useDrag';

interface Props {
  dates: string[];
  machines: Machine[];
  plan: GetPlanResponse;
  calendar: Calendar;
  onSelect(selection: Selection, action: TimeAction): void;
  onDay(date: string): void;
}

/** Machines by time, with lent time, overtime, blocks and booked work. */
export function Board({ dates, machines, plan, calendar, onSelect, onDay }: Props): ReactNode {
  const [t, format, zone, now, jobs] = [useT(), useFormat(), useZone(), useNow(), useDispatchList().data?.jobs];
  const dayOf = (date: string) => ({ startS: midnight(date, zone), endS: midnight(addDays(date, 1), zone) });
  const view = { startS: dayOf(dates[0]!).startS, endS: dayOf(dates.at(-1)!).endS };
  const share = (at: number | bigint): number =>
    Math.min(1, Math.max(0, (Number(at) - view.startS) / (view.endS - view.startS)));
  const place = ({ startS, endS }: Span): CSSProperties => ({
    left: `${share(startS) * 100}%`,
    width: `${(share(endS) - share(startS)) * 100}%`,
  });
  const offers = useOffers().data ?? [];
  const overtimeOf = (id: string): Span[] =>
    offeredOvertime(
      offers.filter(({ machineId }) => machineId === id),
      view,
    );
  const lentOf = (id: string): Span[] =>
    subtract(plan.rows.find((row) => row.machineId === id)?.open ?? [], overtimeOf(id));
  const blocksOf = (id: string): Block[] =>
    calendar.blocks.filter(({ machineId, window }) => machineId === id && share(window!.endS) > share(window!.startS));

  const ids = machines.map(({ id }) => id);
  const { selection, handlers } = useDrag(ids, view, (picked) => {
    const blocked = picked.machineIds.flatMap(blocksOf).map((block) => block.window!);
    onSelect(picked, likelyAction(picked, picked.machineIds.flatMap(lentOf), blocked));
  });

  function heading(date: string): ReactNode {
    const special = calendar.days.find((day) => day.date === date);
    const kind = special?.worksAsWeekday ? t('Workday', '班') : t('Holiday', '休');
    const isToday = date === wallDate(now, zone);
    return (
      <button
        key={date}
        type="button"
        className={isToday ? 'today' : ''}
        style={place(dayOf(date))}
        onClick={() => onDay(date)}
      >
        <b>{weekdayName(t, weekdayOf(date))}</b>{' '}
        <span>{t(`${Number(date.slice(8))}`, `${Number(date.slice(8))}日`)}</span>{' '}
        {special && <i title={special.name}>{kind}</i>}
      </button>
    );
  }

  function work({ bookingId, assignment, frozen }: PlanEntry): ReactNode {
    const { subLot, operation, state, pausedAtS } = assignment!;
    const lot = subLot > 1 ? `${bookingId}-${subLot}` : bookingId;
    const job = jobs?.find((job) => job.bookingId === lot);
    const name = job?.order?.reference || lot;
    // The dispatch list has confirmed work only.
    const planned = jobs && !job ? 'held' : frozen ? 'frozen' : '';
    const begun = pausedAtS > 0n ? 'paused' : 'running';
    const kind = state === OperationState.FINISHED ? 'done' : state === OperationState.RUNNING ? begun : planned;
    const words = [
      name,
      job?.buyerName,
      t(`operation ${operation + 1}`, `工序 ${operation + 1}`),
      period(format, assignment!, zone),
      kind === 'paused' && t('Paused', '已暂停'),
    ];
    const label = words.filter(Boolean).join(' · ');
    return (
      <Link
        key={`${lot}/${operation}`}
        to={`/jobs/${lot}`}
        className={`board-work ${kind}`}
        style={place(assignment!)}
        title={label}
        aria-label={label}
        draggable={false}
      >
        <span>{name}</span>
      </Link>
    );
  }

  function block({ machineId, window, reason }: Block): ReactNode {
    const [startS, endS] = [Number(window!.startS), Number(window!.endS)];
    const label = [t('Blocked', '占用'), reason, period(format, window!, zone)].filter(Boolean).join(' · ');
    return (
      <button
        key={startS}
        type="button"
        className="board-block"
        style={place(window!)}
        title={label}
        aria-label={label}
        onClick={() => onSelect({ machineIds: [machineId], startS, endS }, 'unblock')}
      >
        <span>{reason}</span>
      </button>
    );
  }

  const hours = dates.length === 1 ? [0, 3, 6, 9, 12, 15, 18, 21] : [0, 6, 12, 18];
  const ticks = dates.flatMap((date) =>
    hours.map((hour) => ({
      hour,
      left: `${share(secondsOf(`${date}T${`${hour}`.padStart(2, '0')}:00`, zone)) * 100}%`,
    })),
  );
  return (
    <div className={dates.length === 1 ? 'board' : 'board week'}>
      <div className="board-corner" />
      <div className="board-head">
        {dates.map(heading)}
        {ticks.map(({ hour, left }, index) => (
          <small key={index} style={{ left }} aria-hidden>
            {hour}
          </small>
        ))}
        {selection && <output>{period(format, selection, zone)}</output>}
      </div>
      <div className="board-names" aria-hidden>
        {machines.map(({ id, name }) => (
          <div key={id} title={name}>
            <span>{name}</span>
          </div>
        ))}
      </div>
      <div className="board-tracks" {...handlers}>
        {machines.map(({ id, name, down, downUntilS }) => (
          <div key={id} className="board-track" role="group" aria-label={name}>
            {lentOf(id).map((span) => (
              <div
                key={span.startS}
                className="board-lent"
                style={place(span)}
                title={`${t('Lent', '共享')} · ${period(format, span, zone)}`}
              />
            ))}
            {overtimeOf(id).map((span, index) => (
              <div
                key={index}
                className="board-overtime"
                style={place(span)}
                title={`${t('Overtime on offer', '可加班')} · ${period(format, span, zone)}`}
              />
            ))}
            {down && <div className="board-down" style={place({ startS: now, endS: downUntilS })} />}
            {blocksOf(id).map(block)}
            {plan.changeovers
              .filter(({ machineId }) => machineId === id)
              .map(({ window }) => (
                <div
                  key={window!.startS}
                  className="board-work done"
                  style={place(window!)}
                  title={t('Changeover', '换型')}
                />
              ))}
            {plan.entries.filter(({ machineId }) => machineId === id).map(work)}
            {selection?.machineIds.includes(id) && <div className="board-selection" style={place(selection)} />}
          </div>
        ))}
        {ticks.map(({ hour, left }, index) => (
          <div key={index} className={hour ? 'board-line' : 'board-line day'} style={{ left }} />
        ))}
        {now >= view.startS && now < view.endS && (
          <div className="board-line now" style={{ left: `${share(now) * 100}%` }} />
        )}
      </div>
    </div>
  );
}
