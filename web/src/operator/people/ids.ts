import type { FormRule } from 'antd';
import type { Translate } from '../../i18n';

/** The first character of each pinyin initial, in the order of Chinese collation. */
const FIRSTS = [...'阿丷嚓哒妸发旮哈丌咔垃呣拏喔妑七呥仨他穵夕丫帀'];
const INITIALS = 'abcdefghjklmnopqrstwxyz';
const LEGAL_FORM = /(股份|有限|责任|公司)|\b(co|ltd|limited|inc|corp|gmbh)\b/g;

/** A free id for a company: its name in lower case, with Chinese as pinyin initials. */
export function suggestId(name: string, taken: string[]): string {
  const { compare } = new Intl.Collator('zh');
  const initial = (han: string): string => INITIALS[FIRSTS.findLastIndex((first) => compare(first, han) <= 0)] ?? 'a';
  const base = name
    .normalize('NFKD')
    .toLowerCase()
    .replace(LEGAL_FORM, '')
    // Collation reads the first character of Chongqing as "zhong".
    .replaceAll('重庆', 'cq')
    .replace(/\p{Script=Han}/gu, initial)
    .replace(/\p{Mark}/gu, '')
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, 32)
    .replace(/^-|-$/g, '');
  let id = base;
  for (let count = 2; base && taken.includes(id); count++) id = `${base}-${count}`;
  return id;
}

/** The rules of a field for a new id. */
export function idRules(t: Translate, taken: string[] = []): FormRule[] {
  const message = t('Use 1 to 40 lower-case letters, digits and dashes.', '请使用 1 至 40 个小写字母、数字或短横线。');
  const inUse = t('Another company has this id. Choose a different one.', '该编号已被其他企业使用，请换一个。');
  return [
    { required: true, pattern: /^[a-z0-9-]{1,40}$/, message },
    { validator: (_, id: string) => (taken.includes(id) ? Promise.reject(new Error(inUse)) : Promise.resolve()) },
  ];
}

export function nameRules(t: Translate): FormRule[] {
  const message = t('Enter a name of up to 100 characters.', '请输入名称，最多 100 个字符。');
  return [{ required: true, whitespace: true, max: 100, message }];
}
