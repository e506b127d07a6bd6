import type { Language } from '../i18n';
import { CHINESE, type Document } from './document';

const DOCS = '../../../docs/';
const documents = import.meta.glob<Document>('../../../docs/**/*.md', { query: '?document', import: 'default' });
const pictures = import.meta.glob<string>('../../../docs/images/*', { query: '?url', import: 'default', eager: true });

export const PAGES = Object.keys(documents)
  .map((path) => path.slice(DOCS.length, -'.md'.length))
  .filter((page) => !page.endsWith(CHINESE));

/** The page that lists all others. */
export const INDEX = 'README';

const pathOf = (page: string, language: Language): string => `${DOCS}${page}${language === 'zh' ? CHINESE : ''}.md`;

export const pictureUrl = (path = ''): string | undefined => pictures[DOCS + path];

export interface Versions {
  en: Document;
  zh?: Document;
}

/** Loads one of `PAGES` in both languages, because an anchor can be in either. */
export async function loadPage(page: string): Promise<Versions> {
  const [en, zh] = await Promise.all([documents[pathOf(page, 'en')]!(), documents[pathOf(page, 'zh')]?.()]);
  return { en, zh };
}
