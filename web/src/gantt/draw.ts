/** Paints the rows and the time that are in view, and nothing else. */

import type { Translate } from '../i18n';
import { type Tick, ticksOf } from './axis';
import type { Bar, BarState, Model, Row, Span } from './model';
import { drawOverview } from './overview';
import { INK, type Look, STATES } from './palette';
import { AXIS_HEIGHT, type Viewport } from './viewport';

export interface Scene {
  model: Model;
  /** The highlighted booking's operations, in route order. */
  highlighted: Bar[];
  selected: Bar | undefined;
  now: number;
  t: Translate;
  /** The axis's time zone; by default, the browser's. */
  zone?: string;
  /** The period that the model covers, if it is limited. */
  bounds?: Span;
}

type Pen = CanvasRenderingContext2D;
type Box = [x: number, y: number, width: number, height: number];

const FAMILY = "system-ui, 'Segoe UI', 'PingFang SC', 'Microsoft YaHei', 'Noto Sans CJK SC', sans-serif";
/** Lower rows have no text and no rounded corners. */
const DETAILED_ROW = 16;
const HATCH_PX = 9;
const LABEL_INSET = 3;
const LABEL_WIDTHS_MAX = 20_000;
const MARK_WIDTH = 8;

function overlaps(view: Viewport, span: Span): boolean {
  return span.end > view.start && span.start < view.end;
}

/** Whole pixels, which are much quicker to fill, cut to the width of the chart. */
function boxOf(view: Viewport, span: Span, row: number, inset = 0.14): Box {
  const left = Math.round(Math.max(view.labelWidth - 4, view.x(span.start)));
  const right = Math.round(Math.min(view.width + 4, view.x(span.end)));
  const [top, bottom] = [Math.round(view.y(row + inset)), Math.round(view.y(row + 1 - inset))];
  const gap = inset > 0 && right - left > 3 ? 1 : 0;
  return [left, top, Math.max(1, right - left - gap), Math.max(1, bottom - top)];
}

function fill(pen: Pen, color: string, ...box: Box): void {
  pen.fillStyle = color;
  pen.fillRect(...box);
}

function shortened(pen: Pen, text: string, width: number): string {
  const full = pen.measureText(text).width;
  if (full <= width) return text;
  const letters = [...text];
  letters.length = Math.max(0, Math.floor((letters.length * width) / full));
  while (letters.length > 0 && pen.measureText(`${letters.join('')}…`).width > width) letters.pop();
  return `${letters.join('')}…`;
}

function drawBackground(pen: Pen, view: Viewport, rows: [number, Row][], ticks: Tick[]): void {
  fill(pen, INK.closed, 0, 0, view.width, view.y(view.rows));
  pen.fillStyle = INK.open;
  for (const [index, row] of rows) {
    for (const window of row.open) if (overlaps(view, window)) pen.fillRect(...boxOf(view, window, index, 0));
  }
  pen.fillStyle = INK.overtime;
  for (const [index, row] of rows) {
    for (const window of row.overtime ?? []) if (overlaps(view, window)) pen.fillRect(...boxOf(view, window, index, 0));
  }
  pen.fillStyle = INK.lent;
  for (const [index, row] of rows) {
    for (const window of row.lent?.filter((span) => overlaps(view, span)) ?? []) {
      const [x, y, width, height] = boxOf(view, window, index, 0);
      pen.fillRect(x, y + height * 0.92, width, height * 0.08);
    }
  }
  for (const { time } of ticks) fill(pen, INK.grid, Math.round(view.x(time)), 0, 1, view.y(view.rows));
  for (const [index, row] of rows) {
    if (row.machines) fill(pen, INK.heading, ...boxOf(view, view, index, 0));
    else if (view.rowHeight >= DETAILED_ROW) fill(pen, INK.grid, 0, Math.round(view.y(index + 1)), view.width, 1);
  }
}

/** Captions have one font, so each is measured once instead of in every frame. */
const labelWidths = new Map<string, number>();

function labelWidthOf(pen: Pen, text: string): number {
  const known = labelWidths.get(text);
  if (known !== undefined) return known;

  const { width } = pen.measureText(text);
  if (labelWidths.size >= LABEL_WIDTHS_MAX) labelWidths.clear();
  labelWidths.set(text, width);
  return width;
}

/** The longest caption that fits, or else only the mark. */
function drawLabel(pen: Pen, view: Viewport, bar: Bar, [x, y, width, height]: Box): void {
  const left = Math.max(x, view.labelWidth) + LABEL_INSET;
  const room = Math.min(x + width, view.width) - left - 1;
  if (room < MARK_WIDTH) return;

  const { mark } = STATES[bar.state];
  const prefix = mark && `${mark} `;
  const labelRoom = room - labelWidthOf(pen, prefix);
  const label = bar.labels.find((candidate) => labelWidthOf(pen, candidate) <= labelRoom);
  const text = label ? prefix + label : mark;
  if (text) pen.fillText(text, left, Math.round(y + height / 2) + 1);
}

function drawPauses(pen: Pen, view: Viewport, bar: Bar, [left, y, length, height]: Box, look: Look): void {
  for (const pause of bar.pauses ?? []) {
    if (!overlaps(view, pause)) continue;
    const [x, , width] = boxOf(view, pause, bar.row, 0);
    fill(pen, look.pale, x, y, Math.min(width, left + length - x), height);
  }
}

function drawDashedOutline(pen: Pen, [x, y, width, height]: Box): void {
  pen.strokeStyle = INK.text;
  pen.lineWidth = 1;
  pen.setLineDash([3, 2]);
  pen.strokeRect(x + 0.5, y + 0.5, width - 1, height - 1);
  pen.setLineDash([]);
}

function drawOutage(pen: Pen, [x, y, width, height]: Box): void {
  pen.save();
  pen.beginPath();
  pen.rect(x, y, width, height);
  pen.clip();

  for (let left = x - height; left < x + width; left += HATCH_PX) {
    pen.moveTo(left, y + height);
    pen.lineTo(left + height, y);
  }
  pen.strokeStyle = INK.alarm;
  pen.lineWidth = 1.5;
  pen.globalAlpha = 0.45;
  pen.stroke();
  pen.restore();
}

function drawOutageLabel(pen: Pen, view: Viewport, [x, y, width, height]: Box, text: string): void {
  pen.font = `11px ${FAMILY}`;
  const left = Math.max(x, view.labelWidth) + 2 * LABEL_INSET;
  const length = labelWidthOf(pen, text) + 2 * LABEL_INSET;
  if (height < DETAILED_ROW || left + length > x + width) return;

  const middle = Math.round(y + height / 2);
  fill(pen, INK.open, left, middle - DETAILED_ROW / 2, length, DETAILED_ROW);
  pen.fillStyle = INK.alarm;
  pen.fillText(text, left + LABEL_INSET, middle + 1);
}

/** A dot on the corner at which a pinned bar starts. */
function drawPin(pen: Pen, [x, y]: Box): void {
  [pen.fillStyle, pen.strokeStyle, pen.lineWidth] = [INK.text, INK.open, 1];
  pen.beginPath();
  pen.arc(x + 1, y + 1, 4.5, 0, 2 * Math.PI);
  pen.fill();
  pen.stroke();
}

function drawBars(pen: Pen, view: Viewport, bars: Bar[]): void {
  if (view.rowHeight < DETAILED_ROW) return drawOverview(pen, view, bars);

  const changeoverOf = (bar: Bar): Span => ({ start: bar.start, end: Math.min(bar.end, bar.start + bar.changeoverS) });
  pen.font = `11px ${FAMILY}`;
  for (const state of Object.keys(STATES) as BarState[]) {
    const boxes = bars.filter((bar) => bar.state === state).map((bar) => [bar, boxOf(view, bar, bar.row)] as const);
    pen.fillStyle = STATES[state].fill;
    for (const [, box] of boxes) {
      if (box[2] > 12) {
        pen.beginPath();
        pen.roundRect(...box, 3);
        pen.fill();
      } else pen.fillRect(...box);
    }
    pen.fillStyle = INK.changeover;
    for (const [bar] of boxes) {
      if (bar.changeoverS * view.pixelsPerSecond >= 1) pen.fillRect(...boxOf(view, changeoverOf(bar), bar.row));
    }
    for (const [bar, box] of boxes) {
      drawPauses(pen, view, bar, box, STATES[state]);
      if (bar.isTentative) drawDashedOutline(pen, box);
    }
    pen.fillStyle = INK.text;
    for (const [bar, box] of boxes) drawLabel(pen, view, bar, box);
  }
  for (const bar of bars) if (bar.isPinned) drawPin(pen, boxOf(view, bar, bar.row));
}

/** Shades the rows that a bar's routing does not name, and outlines its new place. */
function drawMoved(pen: Pen, view: Viewport, rows: [number, Row][], moved: Bar): void {
  for (const [index] of rows) {
    if (!moved.eligible?.includes(index)) fill(pen, 'rgba(16, 35, 60, 0.2)', ...boxOf(view, view, index, 0));
  }
  const box = boxOf(view, moved, moved.row);
  fill(pen, 'rgba(255, 197, 61, 0.75)', ...box);
  [pen.strokeStyle, pen.lineWidth] = [INK.text, 1.5];
  pen.strokeRect(...box);
}

/** Fades other work, and joins the booking's operations. */
function drawHighlight(pen: Pen, view: Viewport, { highlighted, selected }: Scene): void {
  fill(pen, 'rgba(255, 255, 255, 0.6)', 0, 0, view.width, view.height);
  pen.strokeStyle = INK.text;
  pen.lineWidth = 1;
  pen.beginPath();
  highlighted.forEach((bar, index) => {
    const before = highlighted[index - 1];
    if (before?.subLot !== bar.subLot) return;
    pen.moveTo(view.x(before.end), view.y(before.row + 0.5));
    pen.lineTo(view.x(bar.start), view.y(bar.row + 0.5));
  });
  pen.stroke();
  const visible = highlighted.filter((bar) => overlaps(view, bar));
  drawBars(pen, view, visible);
  pen.strokeStyle = INK.text;
  for (const bar of visible) {
    pen.lineWidth = bar === selected ? 2.5 : 1;
    pen.beginPath();
    pen.roundRect(...boxOf(view, bar, bar.row), 3);
    pen.stroke();
  }
}

function drawNames(pen: Pen, view: Viewport, rows: [number, Row][], { model }: Scene): void {
  const { labelWidth, rowHeight } = view;
  const detailWidth = labelWidth > 200 ? 70 : 0;
  const drawPlant = (name: string, top: number): void => {
    fill(pen, INK.heading, 0, Math.round(top), labelWidth, Math.max(DETAILED_ROW, Math.round(rowHeight)));
    pen.font = `600 12px ${FAMILY}`;
    pen.fillStyle = INK.text;
    pen.fillText(shortened(pen, name, labelWidth - 16), 10, top + Math.max(DETAILED_ROW, rowHeight) / 2);
  };
  fill(pen, INK.open, 0, 0, labelWidth, view.height);
  fill(pen, INK.line, labelWidth, 0, 1, view.height);
  let freeFrom = -Infinity;
  for (const [index, row] of rows) {
    const top = view.y(index);
    if (row.machines && top >= freeFrom) {
      drawPlant(row.name, top);
      freeFrom = top + DETAILED_ROW;
    } else if (rowHeight >= DETAILED_ROW) {
      pen.font = `12px ${FAMILY}`;
      pen.fillStyle = row.outage ? INK.alarm : INK.text;
      pen.fillText(shortened(pen, row.name, labelWidth - detailWidth - 24), 16, top + rowHeight / 2);
      if (!detailWidth) continue;
      pen.font = `11px ${FAMILY}`;
      pen.fillStyle = row.outage ? INK.alarm : INK.muted;
      const detail = shortened(pen, row.detail, detailWidth - 4);
      pen.fillText(detail, labelWidth - 8 - pen.measureText(detail).width, top + rowHeight / 2);
    }
  }
  // The corner names the plant whose heading has scrolled away.
  fill(pen, INK.open, 0, 0, view.width, AXIS_HEIGHT);
  const first = model.rows[Math.floor(view.top)];
  if (first?.plantName && !first.machines) drawPlant(first.plantName, AXIS_HEIGHT - Math.max(DETAILED_ROW, rowHeight));
}

function drawAxis(pen: Pen, view: Viewport, major: Tick[], minor: Tick[]): void {
  pen.font = `600 12px ${FAMILY}`;
  major.forEach(({ time, label }, index) => {
    const left = Math.max(view.labelWidth, Math.round(view.x(time)));
    const right = view.x(major[index + 1]?.time ?? Infinity);
    fill(pen, INK.line, left, 0, 1, AXIS_HEIGHT);
    pen.fillStyle = INK.text;
    if (pen.measureText(label).width + 10 < right - left) pen.fillText(label, left + 7, 13);
  });
  pen.font = `11px ${FAMILY}`;
  for (const { time, label } of minor) {
    const x = Math.round(view.x(time));
    if (x < view.labelWidth || x > view.width) continue;
    fill(pen, INK.line, x, AXIS_HEIGHT - 16, 1, 16);
    pen.fillStyle = INK.muted;
    pen.fillText(label, x + 5, AXIS_HEIGHT - 11);
  }
  fill(pen, INK.line, 0, AXIS_HEIGHT - 1, view.width, 1);
}

function drawNow(pen: Pen, view: Viewport, now: number): void {
  const x = Math.round(view.x(now));
  if (x < view.labelWidth) return;
  fill(pen, INK.text, x, AXIS_HEIGHT, 1, view.height);
  pen.beginPath();
  pen.arc(x + 0.5, AXIS_HEIGHT, 4, 0, 2 * Math.PI);
  pen.fill();
}

/** Points to work at risk that is planned after the time in view. */
function drawRiskArrows(pen: Pen, view: Viewport, rows: [number, Row][]): void {
  pen.beginPath();
  for (const [index, row] of rows) {
    if (!row.bars.some((bar) => bar.state === 'atRisk' && bar.start >= view.end)) continue;
    const [x, y] = [view.width - 10, view.y(index + 0.5)];
    pen.moveTo(x - 9, y - 6);
    pen.lineTo(x, y);
    pen.lineTo(x - 9, y + 6);
    pen.closePath();
  }
  pen.strokeStyle = INK.open;
  pen.lineWidth = 3;
  pen.stroke();
  pen.fillStyle = INK.alarm;
  pen.fill();
}

function drawScrollbar(pen: Pen, view: Viewport): void {
  if (view.rowsInView >= view.rows - 0.01) return;
  const perRow = (view.height - AXIS_HEIGHT) / view.rows;
  pen.fillStyle = 'rgba(16, 35, 60, 0.35)';
  pen.beginPath();
  pen.roundRect(view.width - 7, AXIS_HEIGHT + view.top * perRow, 5, view.rowsInView * perRow, 3);
  pen.fill();
}

/** Paints one frame, and returns the number of bars in it. */
export function draw(pen: Pen, view: Viewport, scene: Scene, moved?: Bar): number {
  const first = Math.floor(view.top);
  const inView = scene.model.rows.slice(first, Math.ceil(view.top + view.rowsInView));
  const rows = inView.map((row, offset): [number, Row] => [first + offset, row]);
  const bars: Bar[] = [];
  for (const row of inView) for (const bar of row.bars) if (overlaps(view, bar)) bars.push(bar);
  const { major, minor } = ticksOf(view, view.pixelsPerSecond, scene.t, scene.zone);
  pen.textBaseline = 'middle';
  fill(pen, INK.open, 0, 0, view.width, view.height);
  drawBackground(pen, view, rows, [...major, ...minor]);
  for (const [index, { outage }] of rows) {
    if (!outage || !overlaps(view, outage)) continue;
    const box = boxOf(view, outage, index, 0);
    drawOutage(pen, box);
    drawOutageLabel(pen, view, box, scene.t('Machine down', '故障停机'));
  }
  pen.fillStyle = INK.changeover;
  for (const [index, row] of rows) {
    for (const span of row.changeovers) if (overlaps(view, span)) pen.fillRect(...boxOf(view, span, index));
  }
  drawBars(pen, view, bars);
  for (const bar of bars) if (bar.isFaded) fill(pen, 'rgba(255, 255, 255, 0.85)', ...boxOf(view, bar, bar.row));
  drawRiskArrows(pen, view, rows);
  if (scene.highlighted.length > 0) drawHighlight(pen, view, scene);
  if (moved) drawMoved(pen, view, rows, moved);
  drawNames(pen, view, rows, scene);
  drawAxis(pen, view, major, minor);
  drawNow(pen, view, scene.now);
  drawScrollbar(pen, view);
  return bars.length;
}
