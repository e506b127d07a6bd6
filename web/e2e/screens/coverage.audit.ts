/** Checks the audits themselves. */

import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { seriousViolations } from '../support/axe';
import { expect, test } from '../support/test';

/** Routes that only lead to other routes. */
const WITHOUT_SCREEN = ['src *', 'shell /', 'access *', 'plant /orders/:id', 'buyer /planning', 'buyer /enquiries/:id'];

function sources(folder: string, suffix: string) {
  const root = join(import.meta.dirname, folder);
  return readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(suffix))
    .map((name) => ({ file: join(root, name), text: readFileSync(join(root, name), 'utf8') }));
}

/** The path of each <Route>: a literal, or the items of a literal array that is mapped to routes. */
async function declaredRoutes(): Promise<string[]> {
  const { default: ts } = await import('typescript');
  const routes: string[] = [];
  for (const { file, text } of sources('../../src', '.tsx').filter(({ text }) => /<Route\b/.test(text))) {
    ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true).forEachChild(function search(node) {
      node.forEachChild(search);
      if (!ts.isJsxAttribute(node) || node.parent.parent.tagName.getText() !== 'Route') return;
      if (!['path', 'index'].includes(node.name.getText())) return;
      const mapped = ts.findAncestor(node, ts.isCallExpression)?.expression.getChildAt(0);
      for (const path of mapped && ts.isArrayLiteralExpression(mapped) ? mapped.elements : [node.initializer]) {
        if (!path || !ts.isStringLiteral(path)) throw new Error(`${file}: ${node.getText()} is not a literal path`);
        routes.push(`${basename(dirname(file))} ${path.text}`);
      }
    });
  }
  return routes;
}

test('every route has an audit, and no audit is repeated', async () => {
  const audits = sources('.', '.audit.ts').flatMap(({ text }) => [
    ...text.matchAll(/^ *await audit\(\s*page,\s*'(.+?)',\s*'(.+?)'/gm),
  ]);
  const covered = new Set([...audits.map(([, , route]) => route), ...WITHOUT_SCREEN]);
  expect([...covered].sort(), 'each route needs an audit() in e2e/screens').toEqual((await declaredRoutes()).sort());
  const names = audits.map(([, name]) => name);
  expect(names).toEqual([...new Set(names)]);
});

test('axe finds faults that appear after it was loaded', async ({ page }) => {
  await page.setContent('<html lang="en"><title>Page</title><p>Some text</p></html>');
  expect(await seriousViolations(page)).toEqual([]);
  await page.locator('p').evaluate((text) => {
    text.style.color = '#ccc';
    text.after(document.createElement('button'));
  });
  expect(await seriousViolations(page)).toEqual([
    expect.stringMatching(/^button-name: /),
    expect.stringMatching(/^color-contrast: .*#cccccc/),
  ]);
});
