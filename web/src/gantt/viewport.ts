import type { Bar, Model, Span } from './model';

export const AXIS_HEIGHT = 46;
export const ROW_HEIGHT = 26;
const [HOUR, DAY] = [3600, 86_400];
const [SPAN_MIN, SPAN_MAX] = [HOUR / 2, 400 * DAY];
/** The most time that a chart shows at first. */
export const FIRST_SPAN_S = 3 * DAY;

function clamp(value: number, least: number, most: number): number {
  return Math.max(least, Math.min(most, value));
}

/** The part of the plan that is in view, and its mapping to CSS pixels. */
export class Viewport {
  width = 0;
  height = 0;
  rows = 0;
  /** The time at the left edge, and the seconds in view. */
  start = 0;
  span = FIRST_SPAN_S;
  /** The row at the top edge; may be a fraction. */
  top = 0;
  rowHeight = ROW_HEIGHT;
  /** The time that panning and zooming stay within. */
  bounds: Span | undefined;

  get labelWidth(): number {
    return this.width < 600 ? 104 : 220;
  }

  get end(): number {
    return this.start + this.span;
  }

  get pixelsPerSecond(): number {
    return Math.max(1, this.width - this.labelWidth) / this.span;
  }

  get rowsInView(): number {
    return (this.height - AXIS_HEIGHT) / this.rowHeight;
  }

  x(time: number): number {
    return this.labelWidth + (time - this.start) * this.pixelsPerSecond;
  }

  y(row: number): number {
    return AXIS_HEIGHT + (row - this.top) * this.rowHeight;
  }

  timeAt(x: number): number {
    return this.start + (x - this.labelWidth) / this.pixelsPerSecond;
  }

  rowAt(y: number): number {
    return this.top + (y - AXIS_HEIGHT) / this.rowHeight;
  }

  pan(dx: number, dy: number): void {
    this.start += dx / this.pixelsPerSecond;
    if (this.bounds) {
      this.span = Math.min(this.span, this.bounds.end - this.bounds.start);
      this.start = clamp(this.start, this.bounds.start, this.bounds.end - this.span);
    }
    this.top = clamp(this.top + dy / this.rowHeight, 0, this.rows - this.rowsInView);
  }

  /** Zooms in by `factor` around a point. Rows that `fit` has shrunk grow back. */
  zoom(factor: number, x = (this.labelWidth + this.width) / 2, y = AXIS_HEIGHT): void {
    const anchor = Math.max(x, this.labelWidth);
    const [time, row] = [this.timeAt(anchor), this.rowAt(y)];
    this.span = clamp(this.span / factor, SPAN_MIN, SPAN_MAX);
    this.rowHeight = clamp(this.rowHeight * factor ** 2, this.rowHeight, ROW_HEIGHT);
    this.pan(this.x(time) - anchor, this.y(row) - y);
  }

  /** Shows the coming work: up to three days of it, or one on a phone. */
  showNow(now: number, workEnds = Infinity): void {
    this.span = clamp((workEnds - now) * 1.15, 8 * HOUR, this.width < 600 ? DAY : FIRST_SPAN_S);
    this.start = now - this.span * 0.08;
    this.rowHeight = ROW_HEIGHT;
    this.pan(0, 0);
  }

  /** Shows all of this time, and every row. */
  fit({ start, end }: Span): void {
    this.span = clamp((end - start) * 1.06, SPAN_MIN, SPAN_MAX);
    this.start = (start + end - this.span) / 2;
    this.rowHeight = Math.min(ROW_HEIGHT, (this.height - AXIS_HEIGHT) / Math.max(1, this.rows));
    this.top = 0;
  }

  /** Pans as far as is needed to see a bar. */
  reveal(bar: Bar): void {
    if (bar.end <= this.start || bar.start >= this.end - this.span * 0.05) this.start = bar.start - this.span * 0.2;
    this.top = clamp(this.top, bar.row + 1 - this.rowsInView, bar.row);
    this.pan(0, 0);
  }

  /** The bar at a point, or within 3 px of it. */
  barAt(model: Model, x: number, y: number): Bar | undefined {
    if (x < this.labelWidth || y < AXIS_HEIGHT) return undefined;
    const bars = model.rows[Math.floor(this.rowAt(y))]?.bars ?? [];
    const within = (slack: number): Bar | undefined =>
      bars.find((bar) => this.x(bar.start) - slack <= x && x <= this.x(bar.end) + slack);
    return within(0) ?? within(3);
  }
}
