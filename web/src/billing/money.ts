export function sum<T>(items: T[], amountOf: (item: T) => bigint): bigint {
  return items.reduce((total, item) => total + amountOf(item), 0n);
}

const DIGITS = '零壹贰叁肆伍陆柒捌玖';
const PLACES = [
  [100_000_000n, '亿'],
  [10_000n, '万'],
  [1000n, '仟'],
  [100n, '佰'],
  [10n, '拾'],
] as const;

function numeral(value: bigint): string {
  const [size, name] = PLACES.find(([size]) => value >= size) ?? [];
  if (!size) return DIGITS[Number(value)]!;
  const rest = value % size;
  return numeral(value / size) + name + (rest ? (rest < size / 10n ? '零' : '') + numeral(rest) : '');
}

/** An amount in Chinese financial numerals, as on a bank slip. */
export function inCapitals(fen: bigint): string {
  if (fen < 0) return `负${inCapitals(-fen)}`;
  const [yuan, tenths, hundredths] = [fen / 100n, (fen / 10n) % 10n, fen % 10n];
  if (fen % 100n === 0n) return `${numeral(yuan)}元整`;
  return [
    yuan && `${numeral(yuan)}元`,
    tenths ? `${numeral(tenths)}角` : yuan && '零',
    hundredths && `${numeral(hundredths)}分`,
  ]
    .filter(Boolean)
    .join('');
}
