import pdfjs from 'pdfjs-dist/package.json' with { type: 'json' };
import { defineConfig, type Plugin } from 'vite';
import manifest from './package.json' with { type: 'json' };
import { manual } from './scripts/manual.ts';

// `npm run dev` passes everything but the pages to a coordinator's web listener.
const coordinator = process.env.MILLPOOL_WEB_URL ?? 'http://127.0.0.1:7480';

/** Ant Design's inputs need only the form library's context. Its index would add 13 KB to pages that have no form. */
function formContextOnly(): Plugin {
  return {
    name: 'form-context-only',
    apply: 'build',
    enforce: 'pre',
    resolveId: {
      filter: { id: /^@rc-component\/form$/ },
      handler(id, importer) {
        return importer?.endsWith('/antd/es/form/context.js') ? this.resolve(`${id}/es/FormContext`, importer) : null;
      },
    },
  };
}

/** PDF.js imports its image decoders by name, so their folder has its version in place of a hash. */
function assetFileName({ names }: { names: string[] }): string {
  const isPdfDecoder = names.some((name) => name.endsWith('_nowasm_fallback.js'));
  return isPdfDecoder ? `assets/pdfjs-${pdfjs.version}/[name][extname]` : 'assets/[name]-[hash][extname]';
}

export default defineConfig({
  plugins: [manual(), formContextOnly()],
  worker: { format: 'es' },
  build: {
    target: manifest.browserslist.map((browser) => browser.replace(' ', '')),
    // The content security policy allows no inline or data: scripts.
    assetsInlineLimit: 0,
    chunkSizeWarningLimit: 1500,
    reportCompressedSize: false,
    license: { fileName: 'licenses.md' },
    rolldownOptions: {
      output: {
        assetFileNames: assetFileName,
        codeSplitting: {
          // Left to itself, the bundler serves the buyer's first pages as 50 files, each with its own headers and compression.
          groups: [
            { name: 'shell', tags: ['$initial'], priority: 1 },
            { name: 'common', test: /src\/(buyer\/(index|TodoPage)|purchase\/PurchasePage)\.tsx$/ },
          ],
        },
      },
      checks: { circularDependency: true },
      onLog(level, log, report) {
        if (log.code === 'CIRCULAR_DEPENDENCY') {
          if (!log.message.includes('node_modules')) report('error', log);
        } else if (log.code !== 'MODULE_LEVEL_DIRECTIVE') report(level, log);
      },
    },
  },
  server: {
    fs: { allow: ['.', '../docs', '../support/locales'] },
    proxy: { '^/(auth/|downloads/|drawings|inspections|tables/|millpool\\.|openapi)': coordinator },
  },
});
