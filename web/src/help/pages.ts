import type { Language } from '../i18n';
import { CHINESE, type Document } from './document';

const DOCS = '../../../docs/';
const documents = import.meta.glob<Document>('../../../docs/**/*.md', { query: '?document', import: 'default' });
const titles = import.meta.glob<string>('../../../docs/**/*.md', { query: '?title', import: 'default', eager: true });
const pictures = import.meta.glob<string>('../../../docs/images/*', { query: '?url', import: 'default', eager: true });

export const PAGES = Object.keys(documents)
  .map((path) => path.slice(DOCS.length, -'.md'.length))
  .filter((page) => !page.endsWith(CHINESE));

/** The pages in both languages, in reading order. */
export const GUIDES = [
  'buyers/walkthrough',
  'buyers/guide',
  'buyers/purchases',
  'plants/guide',
  'operators/guide',
  'how-it-works/money',
  'plants/own-work-guide',
  'plants/overtime',
  'how-it-works/outcomes',
  'programmers/quickstart-booking',
];

const pathOf = (page: string, language: Language): string => `${DOCS}${page}${language === 'zh' ? CHINESE : ''}.md`;

export const titleOf = (page: string, language: Language): string | undefined => titles[pathOf(page, language)];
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
