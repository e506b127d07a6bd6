import { MinusOutlined, PlusOutlined } from '@ant-design/icons';
import { Button, Space } from 'antd';
import { type ReactNode, useContext, useEffect, useEffectEvent, useId, useMemo, useRef, useState } from 'react';
import { useT } from '../i18n';
import { useNow } from '../lib/clock';
import { DefaultZone, useFormat } from '../lib/format';
import { joined } from '../lib/text';
import { GanttCanvas, type Point } from './GanttCanvas';
import { Legend, type LegendItem } from './Legend';
import type { Bar, Model, Row, Span } from './model';
import { AXIS_HEIGHT, ROW_HEIGHT } from './viewport';
import './gantt.css';

const TIP_WIDTH = 280;

interface Props {
  model: Model;
  /** What the chart shows, for screen readers. */
  label: string;
  /** A booking to highlight and bring into view. */
  booking?: string;
  /** The period that the model covers, if it is limited. */
  bounds?: Span;
  toolbar: ReactNode;
  legend: LegendItem[];
  /** Explains the marks that the legend leaves out. */
  help: string;
  tip(bar: Bar, row: Row): ReactNode;
  selection(bar: Bar, row: Row, clear: () => void): ReactNode;
  /** Gets a copy of a bar at the place that it was moved to, or the selected bar after Enter. */
  onDrop?(bar: Bar): void;
}

function Tip({ x, y, width, children }: Point & { width: number; children: ReactNode }): ReactNode {
  const left = Math.max(0, Math.min(x + 12, width - TIP_WIDTH));
  const place = y > 160 ? { top: y - 14, translate: '0 -100%' } : { top: y + 18 };
  return (
    <div role="tooltip" className="gantt-tip" style={{ left, maxWidth: TIP_WIDTH, ...place }}>
      {children}
    </div>
  );
}

export function GanttChart({ model, booking, bounds, ...props }: Props): ReactNode {
  const [t, format, now, helpId, zone] = [useT(), useFormat(), useNow(1000), useId(), useContext(DefaultZone)];
  const canvas = useRef<HTMLCanvasElement>(null);
  const chart = useRef<GanttCanvas>(undefined);
  const fitted = useRef<string>(undefined);
  const [hover, setHover] = useState<Point & { bar: Bar }>();
  const [moved, setMoved] = useState<Bar>();
  const [selectedKey, setSelectedKey] = useState<string>();
  const selected = useMemo(() => model.bars.find((bar) => bar.key === selectedKey), [model, selectedKey]);
  const highlightedId = selected?.bookingId ?? booking;
  const highlighted = useMemo(
    () =>
      model.bars
        .filter((bar) => bar.bookingId === highlightedId)
        .sort((a, b) => a.subLot - b.subLot || a.operation - b.operation),
    [model, highlightedId],
  );

  const onDrop = useEffectEvent((bar: Bar) => props.onDrop?.(bar));
  useEffect(() => {
    const created = new GanttCanvas(canvas.current!, {
      onHover: setHover,
      onSelect: (bar) => setSelectedKey(bar?.key),
      onMoving: setMoved,
      onDrop: (bar) => onDrop(bar),
    });
    chart.current = created;
    fitted.current = undefined;
    return () => created.stop();
  }, []);
  useEffect(() => {
    chart.current?.show({ model, highlighted, selected, now, t, zone, bounds });
    if (booking && fitted.current !== booking)
      chart.current?.fit(model.bars.filter((bar) => bar.bookingId === booking));
    fitted.current = booking;
  }, [model, highlighted, selected, now, t, zone, bounds, booking]);

  const hoveredRow = hover && model.rows[hover.bar.row];
  return (
    <>
      <div className="gantt-toolbar gantt-controls">
        {props.toolbar}
        <Space.Compact>
          <Button aria-label={t('Zoom out', '缩小')} icon={<MinusOutlined />} onClick={() => chart.current?.zoom(-1)} />
          <Button aria-label={t('Zoom in', '放大')} icon={<PlusOutlined />} onClick={() => chart.current?.zoom(1)} />
          {!bounds && <Button onClick={() => chart.current?.showNow()}>{t('Now', '现在')}</Button>}
          <Button onClick={() => chart.current?.fit()}>{t('Fit all', '全览')}</Button>
        </Space.Compact>
      </div>
      <div className="gantt-stage">
        <canvas
          ref={canvas}
          role="application"
          tabIndex={0}
          aria-label={props.label}
          aria-describedby={helpId}
          style={{ maxHeight: AXIS_HEIGHT + Math.max(4, model.rows.length) * ROW_HEIGHT }}
        />
        {model.rows.length === 0 && (
          <div className="gantt-nothing muted">{t('No machine matches the filters.', '没有符合筛选条件的设备。')}</div>
        )}
        {hoveredRow && (
          <Tip x={hover.x} y={hover.y} width={canvas.current?.clientWidth ?? 0}>
            {props.tip(hover.bar, hoveredRow)}
          </Tip>
        )}
        <div aria-live="assertive">
          {moved && (
            <div className="gantt-tip gantt-moving">
              {t('Move to', '移至')} {joined(model.rows[moved.row]?.name, format.dateTime(moved.start))}
            </div>
          )}
        </div>
      </div>
      <div aria-live="polite" className="gantt-selected">
        {selected && props.selection(selected, model.rows[selected.row]!, () => setSelectedKey(undefined))}
      </div>
      <Legend items={props.legend} help={props.help} helpId={helpId} />
    </>
  );
}
