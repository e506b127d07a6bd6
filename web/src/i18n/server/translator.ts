/** Renders messages by the rules in support/locales/README.md, as the Rust `Translator` does. */

import { FluentBundle, type FluentFunction, FluentNumber, FluentResource, type FluentVariable } from '@fluent/bundle';
import type { Argument, Message } from '../../api/message';
import { formatFor } from '../../lib/format';
import type { Translate } from '..';
import { quantitiesOf } from './quantities';

const VALUE_LENGTH_MAX = 40;

function words(text: string): string[] {
  return text.toLowerCase().match(/[\p{L}\p{N}_]+/gu) ?? [];
}

export class Translator {
  private readonly bundle: FluentBundle;

  constructor(t: Translate, resource: FluentResource, zone: string | undefined) {
    const lookup =
      (find: (first: string, last: string) => string | undefined): FluentFunction =>
      (values) => {
        const [first, last] = [`${values[0]?.valueOf()}`, `${values.at(-1)?.valueOf()}`];
        return find(first, last) ?? last;
      };
    const functions: Record<string, FluentFunction> = {
      TERM: lookup((table, key) => this.term(table, key)),
      FIELD: lookup((path) => this.fieldLabel(path)),
      UNIT: lookup((path, value) => this.inUnit(path, value)),
    };
    for (const [name, show] of Object.entries(quantitiesOf(formatFor(t, zone)))) {
      functions[name] = ([value], { by }) => {
        const text = `${value?.valueOf()}`;
        return text && Number.isFinite(Number(text)) ? show(Number(text) / Number(by?.valueOf() ?? 1)) : text;
      };
    }
    this.bundle = new FluentBundle(t('en', 'zh-CN'), { functions, useIsolating: false });
    this.bundle.addResource(resource, { allowOverrides: true });
  }

  /** Undefined if the id is unknown or an argument is missing. With `atField`, a refused field is not named. */
  text({ id, args = {} }: Message, atField = false): string | undefined {
    if (id === 'verbatim' && typeof args.text === 'string') return args.text;
    const pattern = this.bundle.getMessage(id)?.value;
    if (pattern == null) return undefined;
    const variables: Record<string, FluentVariable> = {};
    for (const [name, value] of Object.entries({ ...args, ...this.refusedField(args, atField) })) {
      const variable =
        typeof value === 'number' ? new FluentNumber(value, { useGrouping: false }) : this.argument(value);
      if (variable !== undefined) variables[name] = variable;
    }
    const errors: Error[] = [];
    const text = this.bundle.formatPattern(pattern, variables, errors);
    return errors.length === 0 ? text : undefined;
  }

  private term(table: string, key: string): string | undefined {
    return this.text({ id: `term-${table}-${words(key).join('-')}` });
  }

  private argument(value: Argument): string | undefined {
    if (typeof value !== 'object') return value?.toString();
    if (!Array.isArray(value)) return this.text(value);
    const items = value.map((item) => this.argument(item));
    const id = typeof value[0] === 'object' ? 'separator-clauses' : 'separator-items';
    return items.includes(undefined) ? undefined : items.join(this.text({ id }));
  }

  private refusedField(
    { field_path: path, field_value: typed }: Record<string, Argument>,
    atField: boolean,
  ): Message['args'] {
    if (typeof path !== 'string' || typeof typed !== 'string') return undefined;
    const cut = [...typed].slice(0, VALUE_LENGTH_MAX).join('');
    const value = this.inUnit(path, typed) ?? `“${cut}${cut === typed ? '' : '…'}”`;
    if (atField) return { value, label: '', given: '' };
    return { value, label: this.fieldLabel(path) ?? path, given: typed && { id: 'refused-value', args: { value } } };
  }

  /** The entry for the longest known ending of a path such as `order.route[0].setup_s`. */
  private fieldId(path: string): string {
    const names = words(path).filter((word) => !/^\d+$/.test(word));
    return (
      names.map((_, from) => `field-${names.slice(from).join('-')}`).find((id) => this.bundle.hasMessage(id)) ?? ''
    );
  }

  private fieldLabel(path: string): string | undefined {
    const [label, operation] = [this.text({ id: this.fieldId(path) }), /route\[(\d+)]/.exec(path)?.[1]];
    return operation ? this.text({ id: 'label-of-operation', args: { label, operation } }) : label;
  }

  private inUnit(path: string, value: string): string | undefined {
    const unit = this.bundle.getMessage(this.fieldId(path))?.attributes.unit;
    if (!unit || !/^-?\d+$/.test(value)) return undefined;
    return this.text({ id: `unit-${this.bundle.formatPattern(unit)}`, args: { n: Number(value) } });
  }
}

/** One language's translator for a time zone. */
export type Catalogue = (zone: string | undefined) => Translator;

export function catalogueOf(t: Translate, files: Record<string, string>): Catalogue {
  const resource = new FluentResource(Object.values(files).join('\n'));
  const byZone: Record<string, Translator> = {};
  return (zone) => (byZone[zone ?? ''] ??= new Translator(t, resource, zone));
}
