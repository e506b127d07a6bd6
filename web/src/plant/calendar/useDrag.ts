import { type DOMAttributes, type PointerEvent, useEffect, useRef, useState } from 'react';
import { type Selection, snapped } from './selection';

/** A shorter move is a click. */
const DRAG_PX = 5;
/** The finest of these steps that is still a few pixels wide is used. */
const STEPS_S = [900, 1800, 3600, 14_400];

interface Drag {
  /** What is being selected right now. */
  selection: Selection | undefined;
  /** For the element that holds one equally high track per machine, and nothing else. */
  handlers: DOMAttributes<HTMLElement>;
}

/** Selects machines and time by dragging with a mouse, a pen or a finger. Escape gives a drag up. */
export function useDrag(
  machineIds: string[],
  view: { startS: number; endS: number },
  onSelect: (selection: Selection) => void,
): Drag {
  const origin = useRef<{ x: number; y: number }>(undefined);
  const [selection, setSelection] = useState<Selection>();

  function stop(): void {
    origin.current = undefined;
    setSelection(undefined);
  }

  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => void (event.key === 'Escape' && stop());
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);

  /** Relative to the tracks, so that scrolling during a drag does not move its origin. */
  function pointOf(event: PointerEvent<HTMLElement>): { x: number; y: number } {
    const box = event.currentTarget.getBoundingClientRect();
    return { x: event.clientX - box.left, y: event.clientY - box.top };
  }

  function selectionAt(event: PointerEvent<HTMLElement>): Selection | undefined {
    const [from, to] = [origin.current, pointOf(event)];
    if (!from || (!selection && Math.abs(to.x - from.x) < DRAG_PX)) return undefined;
    const { width, height } = event.currentTarget.getBoundingClientRect();
    const secondsPerPx = (view.endS - view.startS) / width;
    const stepS = STEPS_S.find((step) => step / secondsPerPx >= 4) ?? STEPS_S.at(-1)!;
    const row = (y: number): number => Math.max(0, Math.floor((y / height) * machineIds.length));
    return {
      machineIds: machineIds.slice(row(Math.min(from.y, to.y)), row(Math.max(from.y, to.y)) + 1),
      ...snapped(view.startS + from.x * secondsPerPx, view.startS + to.x * secondsPerPx, view, stepS),
    };
  }

  const handlers: DOMAttributes<HTMLElement> = {
    onPointerDown: (event) => {
      if (event.isPrimary && event.button === 0) origin.current = pointOf(event);
    },
    onPointerMove: (event) => {
      if (event.buttons === 0) return stop();
      const next = event.isPrimary ? selectionAt(event) : undefined;
      if (!next) return;
      // Captured only now, so that a click still reaches the bar under it.
      event.currentTarget.setPointerCapture(event.pointerId);
      setSelection(next);
    },
    onPointerUp: (event) => {
      const last = selectionAt(event);
      stop();
      if (last) onSelect(last);
    },
    onPointerCancel: stop,
  };
  return { selection, handlers };
}
