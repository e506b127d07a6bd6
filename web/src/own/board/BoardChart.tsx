import { Button } from 'antd';
import { type ReactNode, useMemo, useState } from 'react';
import { Link } from 'react-router';
import { useCatalogue } from '../../api/catalogue';
import { GanttChart } from '../../gantt/GanttChart';
import type { LegendItem } from '../../gantt/Legend';
import type { Bar, Row, Span } from '../../gantt/model';
import { INK, STATES } from '../../gantt/palette';
import { pauseText } from '../../gantt/pauses';
import type { BoardBar, BoardMachine } from '../../gen/millpool/v1/own_work_pb';
import { type Translate, useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { joined } from '../../lib/text';
import { period } from '../../plant/common/period';
import { useZone } from '../../plant/plants/chosen';
import { useOpenDialog } from '../../ui/DialogHost';
import type { Board } from '../api';
import { constraintsText } from '../constraints';
import { OrderLink } from '../orders/OrderLink';
import { PinButtons, PinDialog } from '../orders/pins';
import { OutsideButton } from '../outside/OutsideButton';
import { OutsideFacts } from '../outside/OutsideFacts';
import { madeText, piecesToMake } from '../pieces';
import { InterruptButton } from '../remedies/InterruptButton';
import { lotOfBar } from '../remedies/lot';
import { stepTitle } from '../status';
import { BoardFilters } from './BoardFilters';
import { buildModel, NO_FILTER } from './model';

function legendOf(t: Translate): LegendItem[] {
  return [
    { ...STATES.planned, name: t('Own order', '自有订单') },
    { ...STATES.running, name: STATES.running.name(t) },
    { ...STATES.atRisk, name: t('Late', '延期') },
    { ...STATES.pool, name: STATES.pool.name(t) },
    { name: t('Overtime', '加班'), fill: INK.overtime },
  ];
}

interface FactsProps {
  bar: BoardBar | undefined;
  /** The part of it that is drawn as one bar. */
  drawn: Bar;
  row: Row;
  board: Board;
}

function BarFacts({ bar, drawn, row, board }: FactsProps): ReactNode {
  const [t, format, zone] = [useT(), useFormat(), useZone()];
  if (!bar?.window) return null;

  const running = bar.isAssumed ? STATES.assumed : STATES.running;
  const pieces = piecesToMake(bar);
  const usesOvertime = bar.isOwn && row.overtime?.some(({ start, end }) => start < drawn.end && end > drawn.start);

  return (
    <div>
      <strong>
        {bar.id
          ? joined(bar.reference || bar.id, bar.part, stepTitle(t, bar.step, bar.stepLabel))
          : t('Hold or changeover', '预留或换型')}
      </strong>
      <div>
        {joined(
          row.name,
          period(format, bar.window, zone),
          bar.isOwn ? t('Own order', '自有订单') : STATES.pool.name(t),
          bar.running && (row.outage ? STATES.stopped : running).name(t),
          bar.paused && STATES.paused.name(t),
          bar.late && (bar.isOwn ? t('Late', '延期') : STATES.atRisk.name(t)),
          bar.pinned && (bar.pinIsBroken ? t('Its pin cannot hold', '锁定无法满足') : t('Pinned', '已锁定')),
        )}
      </div>
      <div>
        {joined(
          bar.run > 0 && t(`Run ${bar.run}`, `第 ${bar.run} 批`),
          bar.isOwn && t(`${pieces} pcs`, `${pieces} 件`),
          madeText(bar, Boolean(board.plant?.reportsProgress), t),
          bar.dueS > 0n && `${t('due', '交期')} ${format.date(bar.dueS)}`,
          usesOvertime && t('with overtime', '含加班'),
          pauseText(drawn, t),
          constraintsText(bar, t),
        )}
      </div>
    </div>
  );
}

export function BoardChart({ board, bounds, toolbar }: { board: Board; bounds: Span; toolbar: ReactNode }): ReactNode {
  const [t, names, open] = [useT(), useCatalogue(), useOpenDialog()];
  const [filter, setFilter] = useState(NO_FILTER);
  const model = useMemo(() => {
    const ofMachine = ({ down, machine, className }: BoardMachine): string =>
      down ? t('Down', '停机') : (machine?.groups[0] ?? names.className(className));
    return buildModel(board, { ofMachine, ofVendor: t('Outside', '外协'), unnamed: STATES.pool.name(t) }, filter);
  }, [board, names, t, filter]);

  function facts(bar: Bar, row: Row): ReactNode {
    const outside = model.outsideSources.get(bar.key);
    if (!outside) return <BarFacts bar={model.sources.get(bar.key)} drawn={bar} row={row} board={board} />;

    return (
      <div>
        <strong>{joined(outside.reference, outside.part)}</strong>
        <OutsideFacts of={outside} />
      </div>
    );
  }

  function pin({ key, row, start, targets }: Bar): void {
    const [source, to] = [model.sources.get(key), { machine: model.machineIds[row]!, start }];
    if (source && targets?.length) open((close) => <PinDialog of={source} to={to} onClose={close} />);
  }

  function actions({ key, targets, row }: Bar): ReactNode {
    const outside = model.outsideSources.get(key);
    if (outside) {
      return (
        <>
          <OrderLink reference={outside.reference} text={t('Open order', '查看订单')} />
          <OutsideButton of={outside} />
        </>
      );
    }

    const bar = model.sources.get(key)!;
    if (!bar.isOwn) return bar.id && <Link to={`/jobs/${bar.id}`}>{t('Job sheet', '工序卡')}</Link>;

    return (
      <>
        <OrderLink reference={bar.reference} text={t('Open order', '查看订单')} />
        {bar.running && <InterruptButton of={lotOfBar(bar, model.machineIds[row]!)} />}
        {Boolean(targets?.length) && <PinButtons of={bar} isPinned={bar.pinned} />}
      </>
    );
  }

  function selection(bar: Bar, row: Row, clear: () => void): ReactNode {
    return (
      <div className="gantt-selection">
        {facts(bar, row)}
        {actions(bar)}
        <Button onClick={clear}>{t('Clear selection', '取消选择')}</Button>
      </div>
    );
  }

  return (
    <div className="panel gantt">
      <GanttChart
        model={model}
        bounds={bounds}
        toolbar={
          <>
            {toolbar}
            <BoardFilters board={board} filter={filter} onChange={setFilter} />
          </>
        }
        label={t(
          `Gantt chart. Machines: ${model.machines}. Steps: ${model.bars.length}. Each order’s details list its steps too.`,
          `甘特图：${model.machines} 台设备，${model.bars.length} 道工序。订单详情中也列有各道工序。`,
        )}
        help={t(
          'White is working time, a purple stripe is lent time, and hatching is a breakdown. A dashed bar is only assumed or held, and a dot is a pin. To pin an own step, drag it. Or select it, move it with Shift and the arrow keys, and press Enter.',
          '白底是工作时间，紫色细条是共享时段，斜线是停机；虚线框表示仅为推定或预留，圆点表示已锁定。拖动自有订单的工序即可调整并锁定；也可先选中，用 Shift+方向键移动，再按回车。',
        )}
        legend={legendOf(t)}
        tip={facts}
        selection={selection}
        onDrop={pin}
      />
    </div>
  );
}
