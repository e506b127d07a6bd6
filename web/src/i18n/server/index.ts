import { useContext, useMemo } from 'react';
import type { Problem } from '../../api/problem';
import { DefaultZone, formatFor } from '../../lib/format';
import { Store, useStore } from '../../lib/store';
import { type Translate, useT } from '..';
import { fallback, fixedSentence } from './reasons';

/** Puts what the coordinator says, which is English, into the user's language. */
export interface ServerText {
  /** A refusal or failure as a sentence. With `atField`, it is shown at its field and does not name it again. */
  problem(problem: Problem, options?: { atField?: boolean; zone?: string }): string;
  /**
   * Any other server text: a note, a reason of Explain, a disturbance, a spreadsheet problem, an agent fault. For what an
   * interlock saw, pass its name: a door and a job can both be "open".
   */
  text(english: string, interlock?: string): string;
}

const translator = new Store<typeof import('./translate') | 'loading' | 'failed'>('loading');
let loading: Promise<void> | undefined;

/** Loads the catalogue, which is a chunk of its own. After a failure, the next call tries again. */
export function loadCatalogue(): Promise<void> {
  return (loading ??= import('./translate').then(
    (loaded) => translator.set(loaded),
    () => {
      loading = undefined;
      translator.set('failed');
    },
  ));
}

function currentTranslator(): ReturnType<typeof translator.get> {
  void loadCatalogue();
  return translator.get();
}

/**
 * The server's own words name API fields and commands, so they stay hidden while the catalogue loads. They are shown only if
 * it lacks them or cannot be loaded.
 */
export function serverTextFor(t: Translate, defaultZone?: string): ServerText {
  return {
    problem: (problem, { atField = false, zone = defaultZone } = {}) => {
      const fixed = fixedSentence(problem, t);
      if (fixed) return fixed;
      const catalogue = currentTranslator();
      if (catalogue === 'loading') return fallback({ ...problem, message: '' }, t);
      if (catalogue === 'failed') return fallback(problem, t);
      return catalogue.problemText(problem, { t, format: formatFor(t, zone), atField }) ?? fallback(problem, t);
    },
    text: (english, interlock) => {
      const catalogue = currentTranslator();
      if (catalogue === 'loading') return english && '…';
      if (catalogue === 'failed') return english;
      return catalogue.otherText(english, { t, format: formatFor(t, defaultZone), interlock }) ?? english;
    },
  };
}

export function useServerText(): ServerText {
  const [t, zone, loaded] = [useT(), useContext(DefaultZone), useStore(translator)];
  // eslint-disable-next-line react-hooks/exhaustive-deps -- A new object makes dependent memos use the catalogue.
  return useMemo(() => serverTextFor(t, zone), [t, zone, loaded]);
}
