import type { FormRule } from 'antd';
import type { Position } from '../gen/millpool/v1/fulfilment_terms_pb';
import type { Translate } from '../i18n';
import { readPosition } from '../lib/position';

const IN_LINK = /[=@:,](-?\d{1,3}\.\d+)(?:,|%2C)(-?\d{1,3}\.\d+)/i;
const SEXAGESIMAL = /(\d+)[°度] ?([0-5]?\d(?:\.\d+)?)['′分](?: ?([0-5]?\d(?:\.\d+)?)(?:"|′′|''|秒))?/g;
/** South and west are not among them, so that they are refused instead of losing their sign. */
const LABELS = /经纬度|[经纬]度|北纬|东经|坐标|latitude|longitude|lat|lng|lon|[NE北东°度:;、()]/gi;
/** China lies east of this meridian, and no plant north of this parallel. */
const LONGITUDE_FROM = 73;

/** A position as a map or a phone's compass gives it: in either order, with labels, with minutes and seconds, or in a link. */
export function pastedPosition(typed: string): Position | undefined {
  const text = typed.normalize('NFKC');
  const numbers = text.includes('://')
    ? (IN_LINK.exec(text)?.slice(1) ?? [])
    : text
        .replace(SEXAGESIMAL, (_, d: string, m: string, s: string = '0') => `${+d + +m / 60 + +s / 3600} `)
        .replace(LABELS, ' ')
        .trim()
        .split(/[,\s]+/);
  return readPosition((Number(numbers[0]) >= LONGITUDE_FROM ? numbers.reverse() : numbers).join());
}

/** A form's rule for a position, which may be empty. */
export function positionRule(t: Translate): FormRule {
  return {
    validator: async (_, text: string) => {
      if (text.trim() && !pastedPosition(text))
        throw new Error(
          t(
            'Enter two numbers in degrees, such as 29.563, 106.551.',
            '请填写经度和纬度两个数字，例如 106.551, 29.563。',
          ),
        );
    },
  };
}
