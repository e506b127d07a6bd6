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

const translator = new Store<typeof import('./translate') | undefined>(undefined);
let loading: Promise<void> | undefined;

/** Loads the catalogue, which is a chunk of its own. After a failure, the next call tries again. */
export function loadCatalogue(): Promise<void> {
  return (loading ??= import('./translate').then(
    (loaded) => translator.set(loaded),
    () => (loading = undefined),
  ));
}

function loadedTranslator(): ReturnType<typeof translator.get> {
  void loadCatalogue();
  return translator.get();
}

/** Until the catalogue has loaded, a problem gets its reason's general sentence and a text stays as it is. */
export function serverTextFor(t: Translate, defaultZone?: string): ServerText {
  return {
    problem: (problem, { atField = false, zone = defaultZone } = {}) =>
      fixedSentence(problem, t) ??
      loadedTranslator()?.problemText(problem, { t, format: formatFor(t, zone), atField }) ??
      fallback(problem, t),
    text: (english, interlock) =>
      loadedTranslator()?.otherText(english, { t, format: formatFor(t, defaultZone), interlock }) ?? english,
  };
}

export function useServerText(): ServerText {
  const [t, zone, loaded] = [useT(), useContext(DefaultZone), useStore(translator)];
  // eslint-disable-next-line react-hooks/exhaustive-deps -- A new object makes dependent memos use the catalogue.
  return useMemo(() => serverTextFor(t, zone), [t, zone, loaded]);
}
