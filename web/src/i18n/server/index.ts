import { useContext, useMemo } from 'react';
import { messageOf } from '../../api/message';
import type { Problem } from '../../api/problem';
import type { TypedMessage } from '../../gen/millpool/v1/message_pb';
import { DefaultZone } from '../../lib/format';
import { Store, useStore } from '../../lib/store';
import { type Language, type Translate, useT } from '..';
import { fallback, fixedSentence, withRemedy } from './reasons';
import type { Catalogue } from './translator';

/** Puts the coordinator's messages into the user's language. */
export interface ServerText {
  /** A refusal or failure as a sentence. With `atField`, it is shown at its field and does not name it again. */
  problem(problem: Problem, options?: { atField?: boolean; zone?: string }): string;
  /** Any other field with its `typed_` companion. Without one, as in texts that early releases stored, it stays as it is. */
  text(english: string, typed: TypedMessage | undefined): string;
}

const catalogues = new Store<Partial<Record<Language, Catalogue | 'failed'>>>({});
const loading: Partial<Record<Language, Promise<void>>> = {};

/** Loads a language's catalogue, which is a chunk of its own. After a failure, the next call tries again. */
export function loadCatalogue(language: Language): Promise<void> {
  const set = (state: Catalogue | 'failed'): void => {
    if (catalogues.get()[language] !== state) catalogues.set({ ...catalogues.get(), [language]: state });
  };
  const load = { en: () => import('./en'), zh: () => import('./zh') }[language];
  return (loading[language] ??= load().then(
    (loaded) => set(loaded.default),
    () => {
      delete loading[language];
      set('failed');
    },
  ));
}

/**
 * The server's English names API fields and commands, so it stays hidden while the catalogue loads. It is shown only if
 * the catalogue lacks the message or cannot be loaded.
 */
export function serverTextFor(t: Translate, defaultZone?: string): ServerText {
  const current = (): Catalogue | 'failed' | undefined => {
    void loadCatalogue(t.language);
    return catalogues.get()[t.language];
  };
  // An English first word, but not an id, a path or a setting.
  const capitalised = (text: string): string =>
    t(
      text.replace(/^[a-z](?=[a-z]*(?:[ ,]|$))/, (letter) => letter.toUpperCase()),
      text,
    );
  return {
    problem: (problem, { atField = false, zone = defaultZone } = {}) => {
      const fixed = fixedSentence(problem, t);
      if (fixed) return fixed;
      const catalogue = current();
      if (!catalogue) return fallback({ ...problem, message: '' }, t);
      const { typed } = problem;
      const text = catalogue !== 'failed' && typed && typed.id !== 'verbatim' && catalogue(zone).text(typed, atField);
      return text ? withRemedy(capitalised(text.trim()), problem, t) : fallback(problem, t);
    },
    text: (english, typed) => {
      const message = messageOf(typed);
      if (!message || message.id === 'verbatim') return english;

      const catalogue = current();
      if (!catalogue) return english && '…';

      const text = catalogue !== 'failed' && catalogue(defaultZone).text(message);
      return text ? capitalised(text) : english;
    },
  };
}

export function useServerText(): ServerText {
  const [t, zone, loaded] = [useT(), useContext(DefaultZone), useStore(catalogues)];
  // eslint-disable-next-line react-hooks/exhaustive-deps -- A new object makes dependent memos use the catalogue.
  return useMemo(() => serverTextFor(t, zone), [t, zone, loaded]);
}
