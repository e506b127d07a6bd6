import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { compile, DOCS } from '../../scripts/manual';
import { type Content, type Element, findHeading } from './document';
import { INDEX, loadPage, PAGES, pictureUrl } from './pages';
import { TOPICS, topicOf } from './topics';

/** The pages in both languages, apart from the index. */
const GUIDES = [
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

const elements = (content: Content[] = []): Element[] =>
  content.flatMap((item) => (typeof item === 'string' ? [] : [item, ...elements(item.children)]));

/** Whether `PAGE#ANCHOR` exists, in each version of the page. */
async function exists(target: string): Promise<boolean[]> {
  const [page, anchor] = target.replace(/\?lang=\w+/, '').split('#');
  if (!PAGES.includes(page)) return [false];
  const versions = Object.values(await loadPage(page)).filter(Boolean);
  return versions.map((shown) => !anchor || !!findHeading(anchor, shown, versions));
}

test.each(['buyer', 'plant', 'operator'] as const)('every screen of the %s has a task', (reader) => {
  const sources = [`../${reader}/index.tsx`, '../shell/AreaRoutes.tsx'].map((path) =>
    readFileSync(new URL(path, import.meta.url), 'utf8'),
  );
  const paths = [...sources.join().matchAll(/path="(\/[^"]+)"/g)].map(([, path]) => path);
  expect(paths).toContain('/billing');
  expect(paths.filter((path) => !topicOf(reader, path))).toEqual([]);
});

test('every task exists in both languages', async () => {
  expect(await exists('buyers/guide#gone')).toEqual([false, false]);
  for (const topic of Object.values(TOPICS).flatMap(Object.values))
    expect.soft(await exists(topic), topic).toEqual([true, true]);
});

test('a tab or a subpage can have its own task', () => {
  expect(topicOf('buyer', '/purchases?q=PO')).toBe('buyers/guide#follow-and-change-orders');
  expect(topicOf('buyer', '/purchases/new')).toBe('buyers/guide#buy-parts');
  expect(topicOf('plant', '/plants/hall/prices')).toBe('plants/guide#price-material-and-delivery');
  expect(topicOf('operator', '/billing/buyer:a?month=2027-01&tab=disputes')).toBe('how-it-works/money#disputes');
  expect(topicOf('operator', '/billing?tab=journal')).toBe('operators/guide#close-the-month');
});

/** What buyers and plants must know: money and deadlines. */
const ESSENTIAL = /\/(billing|money|supplies|fulfilment#timeouts)/;

test.each(GUIDES)('the Chinese %s links to Chinese pages, or marks English reference pages', async (page) => {
  const { zh } = await loadPage(page);
  for (const { props: { href = '' } = {}, children } of elements(zh!.content)) {
    if (!href.includes('?lang=en')) continue;

    const target = href.replace('/help/', '').replace('?lang=en', '');
    expect.soft(children!.join(''), target).toMatch(/（英文）$/);
    expect.soft(target).not.toMatch(ESSENTIAL);
    expect.soft(GUIDES.filter((guide) => guide !== page)).not.toContain(target.split('#')[0]);
  }
});

test.each(['how-it-works/money', 'operators/guide'])('%s has the same amounts in both languages', async (page) => {
  const { en, zh } = await loadPage(page);
  const amounts = (content: Content[]): Set<string> => new Set(JSON.stringify(content).match(/\d[\d,]*\.\d\d\b/g));
  expect(amounts(en.content)).toContain('436.51');
  expect(amounts(zh!.content)).toEqual(amounts(en.content));
});

const FORMAT_PAGES = ['benchmarks', 'operators/upgrading'];

test.each(PAGES.filter((page) => !FORMAT_PAGES.includes(page)))('%s mentions no storage format', async (page) => {
  const text = JSON.stringify(await loadPage(page)).replaceAll('\\n', ' ');
  expect(text.match(/storage\s+format|format\s+\d\d\b|存储格式/gi)).toBeNull();
});

test.each(PAGES)('%s has a translation only if it is a guide or the index', async (page) => {
  const { zh } = await loadPage(page);
  expect(!!zh).toBe([...GUIDES, INDEX].includes(page));
});

test.each(['en', 'zh'] as const)('the index in %s lists every page once', async (language) => {
  const index = await loadPage(INDEX);
  const links = elements(index[language]!.content).flatMap(({ props }) => props?.href ?? []);
  const listed = links.map((href) => href.replace('/help/', '').replace('?lang=en', ''));
  expect([INDEX, ...listed].sort()).toEqual([...PAGES].sort());
});

test.each(PAGES)('the links, pictures and bold text of %s work', async (page) => {
  const { en, zh } = await loadPage(page);
  for (const { tag, props: { href, src, width } = {}, children } of elements([...en.content, ...(zh?.content ?? [])])) {
    if (src) expect.soft(pictureUrl(src) && width, src).toBeTruthy();
    if (href && !href.startsWith('http'))
      expect.soft(await exists(href.startsWith('#') ? page + href : href.replace('/help/', '')), href).toContain(true);
    // Markdown leaves the asterisks where they stand between punctuation and a Chinese character.
    if (tag === 'p' || tag === 'li') expect.soft(children!.join()).not.toContain('**');
  }
});

test('HTML and links to source files become text', () => {
  const { content } = compile('a <b>b</b> [c](../../README.md) [d](../buyers/guide.md#pay)', `${DOCS}/plants/page.md`);
  expect(elements(content)).toMatchObject([{ tag: 'p' }, { tag: 'a', props: { href: '/help/buyers/guide#pay' } }]);
});

test('the markers of a generated table are not shown', () => {
  const { content } = compile('<!-- generated: a -->\n\n| b |\n|---|\n| c |\n\n<!-- end -->\n', `${DOCS}/page.md`);
  expect(content).toMatchObject([{ tag: 'table' }]);
});
