import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import AxeBuilder from '@axe-core/playwright';
import type { Page } from '@playwright/test';

const SOURCE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** What axe finds serious or critical on the whole page. */
export async function seriousViolations(page: Page): Promise<string[]> {
  // The builder would send and compile axe twice for every analysis, so it gets an empty script instead.
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(SOURCE);
  // A rule's impact is that of all its findings, so the lesser rules need not run.
  const lesser = await page.evaluate<string[]>(
    `axe._audit.rules.filter(({ impact }) => ['minor', 'moderate'].includes(impact)).map(({ id }) => id)`,
  );
  const { violations } = await new AxeBuilder({ page, axeSource: 'undefined' })
    .setLegacyMode()
    .options({ resultTypes: ['violations'], reporter: 'no-passes' })
    .disableRules(lesser)
    .analyze();
  return violations.flatMap((rule) =>
    rule.nodes.map((node) => {
      const reasons = [...node.any, ...node.all, ...node.none].map(({ message }) => message);
      return `${rule.id}: ${node.html.slice(0, 200)} ${reasons.join('; ')}`;
    }),
  );
}
