import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { compile } from '../../scripts/manual';
import { type Content, type Element, findHeading } from './document';
import { GUIDES, loadPage, PAGES, pictureUrl, titleOf } from './pages';
import { TOPICS, topicOf } from './topics';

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

test('every task exists, and those of buyers and plants in Chinese too', async () => {
  expect(await exists('buyer#gone')).toEqual([false, false]);
  for (const topic of Object.values(TOPICS).flatMap(Object.values))
    expect.soft(await exists(topic), topic).not.toContain(false);
  for (const topic of [TOPICS.buyer, TOPICS.plant].flatMap(Object.values))
    expect.soft(await exists(topic), topic).toHaveLength(2);
});

test('the guides are the pages with a translation', () => {
  expect(PAGES.filter((page) => titleOf(page, 'zh')).sort()).toEqual([...GUIDES].sort());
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
  const { content } = compile('a <b>b</b> [c](../Makefile) [d](buyer.md#pay)', 'page.md');
  expect(elements(content)).toMatchObject([{ tag: 'p' }, { tag: 'a', props: { href: '/help/buyer#pay' } }]);
});
