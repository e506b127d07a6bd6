import { gzipSync } from 'node:zlib';
import type { Request } from '@playwright/test';
import { Cluster } from './support/cluster';
import { openAs, seedAlliance } from './support/seed';
import { expect, test } from './support/test';

const TARGET_BYTES = 400_000;

/** A server compresses the files of a web root lightly, so those count as the build would embed them. */
async function sizeOf(request: Request): Promise<number> {
  const { responseHeadersSize, responseBodySize } = await request.sizes();
  if (!process.env.MILLPOOL_WEB_ROOT || !request.url().includes('/assets/'))
    return responseHeadersSize + responseBodySize;
  return responseHeadersSize + gzipSync(await (await request.response())!.body(), { level: 9 }).length;
}

test.use({ locale: 'zh-CN' });

test('transfer of the buyer’s first page, with an empty cache', async ({ page }) => {
  const cluster = await Cluster.start();
  try {
    await seedAlliance(cluster);
    const sizes: Promise<number>[] = [];
    page.on('requestfinished', (request) => {
      sizes.push(sizeOf(request));
    });
    await openAs(page, cluster, 'buyer@yubei.example');
    await page.getByRole('link', { name: '新建采购' }).click();
    await page.getByRole('button', { name: '填入示例' }).click();
    await expect(page.getByRole('article', { name: '最快' })).toContainText('北碚机械');
    const bytes = (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0);
    console.log(
      `Buyer's first page in Chinese, with a quote: ${bytes} bytes in ${sizes.length} responses, headers included`,
    );
    expect(bytes).toBeLessThan(TARGET_BYTES);
  } finally {
    await cluster.stop();
  }
});
