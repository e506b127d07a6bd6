import type { Format } from '../../lib/format';

type Name = 'COUNT' | 'SCALE' | 'STEP' | 'MONEY' | 'BYTES' | 'TIME' | 'CLOCK' | 'DURATION' | 'MILLIS';

/** The catalogue functions that take a number in the API's unit. */
type Quantities = Record<Name, (value: number) => string>;

export function quantitiesOf(format: Format): Quantities {
  const number = (value: number): string => format.number(value, 4);
  const duration = (seconds: number): string => `${seconds < 0 ? '-' : ''}${format.duration(seconds)}`;
  return {
    COUNT: number,
    SCALE: number,
    STEP: (index) => `${index + 1}`,
    MONEY: format.money,
    BYTES: (bytes) =>
      bytes < 2 ** 20 ? `${format.number(bytes / 1024, 1)} KB` : `${format.number(bytes / 2 ** 20, 1)} MB`,
    // `Format` shows time 0 as "none", but here it is a real limit.
    TIME: (seconds) => format.dateTime(seconds || 1),
    CLOCK: (minutes) => `${Math.floor(minutes / 60)}:${String(minutes % 60).padStart(2, '0')}`,
    DURATION: duration,
    MILLIS: (ms) => duration(ms / 1000),
  };
}
