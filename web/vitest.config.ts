import { defineConfig, mergeConfig } from 'vitest/config';
import app from './vite.config.ts';

/** It only ends a test that hangs, so it leaves room for a slow and busy machine. */
const TIMEOUT_MS = 120_000;

export default mergeConfig(
  app,
  defineConfig({
    test: {
      dir: 'src',
      // Test files share their modules, because loading them takes longer than the tests. A test restores what it changes.
      isolate: false,
      testTimeout: TIMEOUT_MS,
      hookTimeout: TIMEOUT_MS,
    },
  }),
);
