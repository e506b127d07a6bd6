/** Translation by the catalogue. This module and all that it imports form a lazily loaded chunk. */

import type { Problem } from '../../api/problem';
import { ACCEPTED, TEXTS } from './catalogue';
import { type Field, fieldOf } from './fields';
import { compileAll, fill, match, type Pattern } from './pattern';
import { CONVERSIONS, type Locale, type Unit, unescape } from './values';

export interface Context extends Locale {
  atField?: boolean;
  interlock?: string;
}

const [texts, accepted] = [compileAll(TEXTS), compileAll(ACCEPTED)];

/** Longer texts are not the server's own, and matching them would be slow. */
const LENGTH_MAX = 1000;
const VALUE_LENGTH_MAX = 40;
const REFUSED_FIELD = /^([\w.[\] ()']+) is "((?:[^"\\]|\\.)*)"; accepted: (.+)$/s;

/** Remedies for the reasons whose messages give none. */
const REMEDIES: Record<string, readonly [string, string]> = {
  PLACEMENT_CONFLICT: ['Get a new quote and try again.', '请重新报价后再试。'],
  PROMISE_WORSENED: ['Get a new quote and try again.', '请重新报价后再试。'],
  NO_ELIGIBLE_MACHINE: ['Change the requirement, or contact the operator.', '请调整加工要求，或联系运营方。'],
};

/** Translates one text and the texts nested in it. */
class Translation {
  private readonly done = new Map<string, string | undefined>();

  constructor(private readonly context: Context) {}

  known(text: string): string | undefined {
    if (text.length > LENGTH_MAX) return;
    if (!this.done.has(text))
      this.done.set(text, this.first(texts, text) ?? this.refusedField(text) ?? this.closedBy(text));
    return this.done.get(text);
  }

  private first(patterns: Pattern[], text: string, field?: Field, extras = {}): string | undefined {
    for (const pattern of patterns) {
      const captures = match(pattern, text, (kind, part) => this.convert(kind, part, field));
      if (captures) return fill(this.context.t(pattern.english, pattern.chinese), pattern, captures, extras);
    }
  }

  /** The conversions that translate a capture in turn; the others are in `values.ts`. */
  private convert(kind: string, text: string, field?: Field): string | undefined {
    const { t } = this.context;
    switch (kind) {
      case 'text':
        return this.known(text) ?? text;
      case 'known':
        return this.known(text);
      case 'optional':
        return text && this.known(text);
      case 'phrase':
        return text.includes(' ') ? this.known(text) : undefined;
      case 'quotedText':
        return this.convert('text', text.slice(1, -1));
      case 'statusOrText':
        return this.convert('status', text) ?? this.convert('text', text);
      case 'seen':
        return this.convert('state', text) ?? this.known(text) ?? this.convert('standing', text) ?? text;
      case 'job': {
        const [, booking, index] = /^(\S+)\/(\d+)$/.exec(text) ?? [];
        const number = Number(index) + 1;
        if (booking) return t(`${booking} operation ${number}`, `${booking} 工序 ${number}`);
        return this.known(text) ?? this.convert('id', text);
      }
      case 'list':
        return this.each(text, /; /, 'known', t('; ', '；'));
      case 'roles':
        return this.each(text, / or /, 'role', t(' or ', '或'));
      case 'requirements':
        return this.each(text, /, nor /, 'requirement', t(' or ', '、'));
      case 'field':
        return fieldOf(text, t).label;
      case 'unit':
        return this.convert(field?.unit ?? 'n', text);
      default:
        return CONVERSIONS[kind as Unit](text, this.context);
    }
  }

  private each(text: string, separator: RegExp, kind: string, joiner: string): string | undefined {
    const parts = text.split(separator).map((part) => this.convert(kind, part));
    return parts.includes(undefined) ? undefined : parts.join(joiner);
  }

  /** A session that was closed without a reason: the server trims the format's final colon. */
  private closedBy(text: string): string | undefined {
    return /^closed by \w+ [\w-]+$/.test(text) ? this.first(texts, `${text}: `)?.replace(/[:：] ?$/, '') : undefined;
  }

  /** `FIELD is "VALUE"; accepted: …`, with the field's label and in its unit. */
  private refusedField(text: string): string | undefined {
    const [, path, escaped = '', expected = ''] = REFUSED_FIELD.exec(text) ?? [];
    if (path === undefined) return;
    const { t, atField } = this.context;
    const [field, typed] = [fieldOf(path, t), [...unescape(escaped)]];
    const cut = typed.slice(0, VALUE_LENGTH_MAX).join('') + (typed.length > VALUE_LENGTH_MAX ? '…' : '');
    const value = (field.unit && this.convert(field.unit, cut)) ?? `“${cut}”`;
    const extras = {
      label: atField ? '' : field.label,
      value,
      given: atField || !cut ? '' : t(` (it is ${value})`, `（当前为 ${value}）`.replace(' “', '“')),
    };
    const { label, given } = extras;
    const unknown = t(
      `${label}${given} is not accepted; expected: ${expected}`,
      `${label}${given}不符合要求（${expected}）`,
    );
    return (this.first(accepted, expected, field, extras) ?? unknown).trim();
  }
}

/** Capitalises an English first word, but not an id, a path or a setting. */
function capitalised(text: string, { t }: Context): string {
  if (t.language !== 'en') return text;
  return text.replace(/^[a-z](?=[a-z]*(?:[ ,]|$))/, (letter) => letter.toUpperCase());
}

/** A problem's message as sentences; undefined if the catalogue does not know it. */
export function problemText({ reason, message }: Problem, context: Context): string | undefined {
  const { t } = context;
  const text = new Translation(context).known(message);
  if (text === undefined) return;
  const sentence = capitalised(text, context) + (/[.?。？]$/.test(text) ? '' : t('.', '。'));
  const remedy = REMEDIES[reason];
  return remedy ? `${sentence}${t(' ', '')}${t(...remedy)}` : sentence;
}

/** Any other text; undefined if the catalogue does not know it, as when a user typed it. */
export function otherText(english: string, context: Context): string | undefined {
  const word = context.interlock === 'job' ? CONVERSIONS.standing : context.interlock && CONVERSIONS.state;
  const text =
    (word ? word(english, context) : undefined) ??
    new Translation(context).known(english) ??
    (english === english.toLowerCase() ? CONVERSIONS.requirement(english, context) : undefined);
  return text && capitalised(text, context);
}
