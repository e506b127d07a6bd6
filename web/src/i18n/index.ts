import { load, save } from '../lib/storage';
import { Store, useStore } from '../lib/store';

export type Language = 'zh' | 'en';

/** Chooses between a text's English and Chinese. Both stand side by side in the source, so neither can be missing. */
export interface Translate {
  (english: string, chinese: string): string;
  readonly language: Language;
}

export const translators: Record<Language, Translate> = {
  en: Object.assign((english: string) => english, { language: 'en' as const }),
  zh: Object.assign((_: string, chinese: string) => chinese, { language: 'zh' as const }),
};

function preferred(): Language {
  const chosen = load<string>('localStorage', 'language') ?? globalThis.navigator?.language ?? 'zh';
  return chosen.startsWith('zh') ? 'zh' : 'en';
}

const language = new Store<Language>(preferred());

export function setLanguage(next: Language): void {
  save('localStorage', 'language', next);
  language.set(next);
}

export function useT(): Translate {
  return translators[useStore(language)];
}
