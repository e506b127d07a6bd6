import js from '@eslint/js';
import compat from 'eslint-plugin-compat';
import es from 'eslint-plugin-es-x';
import hooks from 'eslint-plugin-react-hooks';
import { defineConfig } from 'eslint/config';
import typescript from 'typescript-eslint';
import manifest from './package.json' with { type: 'json' };

// `npm run lint` caches results by file, so a rule that reads other files, such as a type-aware one, needs an uncached run.
export default defineConfig(
  { ignores: ['src/gen', 'dist', '.node', 'test-results'] },
  js.configs.recommended,
  typescript.configs.recommended,
  {
    files: ['src/**'],
    plugins: { 'react-hooks': hooks },
    rules: {
      'react-hooks/rules-of-hooks': 'error',
      'react-hooks/exhaustive-deps': 'error',
      'no-restricted-syntax': [
        'error',
        { selector: 'JSXAttribute[name.name="dangerouslySetInnerHTML"]', message: "Users' text stays text." },
        { selector: 'MemberExpression[property.name="innerHTML"]', message: "Users' text stays text." },
      ],
    },
  },
  // Only what the browsers in package.json have, or src/browser/polyfills.ts adds. The build lowers newer syntax.
  {
    files: ['src/**'],
    ignores: ['**/*.test.ts'],
    extends: [compat.configs['flat/recommended']],
    plugins: { es },
    settings: {
      // Named here so that a change invalidates the cache.
      browsers: manifest.browserslist,
      lintAllEsApis: true,
      polyfills: ['AbortSignal.timeout', 'Object.hasOwn'],
      'es-x': { aggressive: true },
    },
    // Methods from after ES2023 are type errors already.
    rules: {
      'es/no-array-prototype-toreversed': 'error',
      'es/no-array-prototype-tosorted': 'error',
      'es/no-array-prototype-tospliced': 'error',
      'es/no-array-prototype-with': 'error',
      'es/no-regexp-d-flag': 'error',
      'es/no-regexp-lookbehind-assertions': 'error',
      'es/no-regexp-v-flag': 'error',
    },
  },
  {
    files: ['public/*.js'],
    extends: [es.configs['flat/restrict-to-es5']],
    languageOptions: { globals: { window: 'readonly', document: 'readonly' } },
  },
);
