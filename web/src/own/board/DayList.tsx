/** A day's work as a list by machine, for screens that are too narrow for the chart. */

import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { STATES } from '../../gantt/palette';
import type { BoardBar, BoardMachine } from '../../gen/millpool/v1/own_work_pb';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { addDays, midnight, wallDate } from '../../plant/common/time';
import { usePlant, useZone } from '../../plant/plants/chosen';
import { Loaded, Loading } from '../../ui/Loaded';
import { Pill } from '../../ui/Pill';
import { type Board, useBoard } from '../api';
import { OrderLink } from '../orders/OrderLink';
import { piecesToMake } from '../pieces';
import { workOf } from '../sheets/MachineSheet';
import { stepTitle } from '../status';
import { byName } from './model';

interface JobProps {
  bar: BoardBar;
  date: string;
  isDown: boolean;
}

function Job({ bar, date, isDown }: JobProps): ReactNode {
  const t = useT();
  const format = useFormat();
  const zone = useZone();

  const { startS, endS } = bar.window!;
  const start = wallDate(startS, zone) === date ? format.time(startS, zone) : t('Continue', '继续');
  const end = wallDate(endS, zone) === date ? format.time(endS, zone) : format.dateTime(endS, zone);
  const pieces = format.number(piecesToMake(bar));
  const running = bar.isAssumed ? STATES.assumed : STATES.running;

  return (
    <li>
      <b className="figure">{start}</b>
      <div>
        <div className="row">
          {bar.isOwn ? (
            <OrderLink reference={bar.reference} text={joined(bar.reference, bar.part)} />
          ) : (
            <Link className="own-link" to={`/jobs/${bar.id}`}>
              {joined(bar.reference, bar.part) || bar.id}
            </Link>
          )}
          {bar.running && !isDown && <Pill tone="good">{running.name(t)}</Pill>}
          {bar.running && isDown && <Pill tone="warning">{STATES.stopped.name(t)}</Pill>}
          {bar.paused && <Pill tone="warning">{STATES.paused.name(t)}</Pill>}
          {bar.late && <Pill tone="bad">{bar.isOwn ? t('Late', '延期') : STATES.atRisk.name(t)}</Pill>}
        </div>
        <div className="small-print">
          {joined(
            bar.isOwn ? stepTitle(t, bar.step, bar.stepLabel) : STATES.pool.name(t),
            t(`${pieces} pcs`, `${pieces} 件`),
            t(`until ${end}`, `至 ${end}`),
          )}
        </div>
      </div>
    </li>
  );
}

function Day({ board, date, endS }: { board: Board; date: string; endS: number }): ReactNode {
  const t = useT();
  const format = useFormat();

  const remaining = (row: BoardMachine): BoardBar[] =>
    workOf(row).filter(({ running, window }) => running || window!.endS > board.nowS);
  const machines = byName(board.machines).map((row) => ({ ...row.machine!, isDown: row.down, bars: remaining(row) }));
  const busy = machines.filter(({ bars }) => bars.length > 0);
  const idle = machines.filter(({ bars }) => bars.length === 0).map(({ name }) => name);
  const cutAt = board.window!.endS < endS && format.time(board.window!.endS);

  if (busy.length === 0)
    return <div className="panel muted">{t('No work is left on this day.', '当天没有待做的任务。')}</div>;

  return (
    <div className="panel own-day">
      {busy.map(({ id, name, isDown, bars }) => (
        <section key={id} aria-label={name}>
          <h2>{name}</h2>
          <ul className="own-list">
            {bars.map((bar, index) => (
              <Job key={index} bar={bar} date={date} isDown={isDown} />
            ))}
          </ul>
        </section>
      ))}
      {cutAt && <p>{t(`Work after ${cutAt} is too much to list.`, `工序过多，${cutAt} 之后的任务未列出。`)}</p>}
      {idle.length > 0 && <p className="muted">{t('No work: ', '没有任务：') + idle.join(t(', ', '、'))}</p>}
    </div>
  );
}

export function DayList({ daysAhead }: { daysAhead: number }): ReactNode {
  const { id, timeZone } = usePlant();
  const date = addDays(wallDate(useNow(30_000), timeZone), daysAhead);
  const endS = midnight(addDays(date, 1), timeZone);
  const query = useBoard(id, midnight(date, timeZone), endS);

  if (query.isPlaceholderData) return <Loading />;
  return <Loaded query={query}>{(board) => <Day board={board} date={date} endS={endS} />}</Loaded>;
}
