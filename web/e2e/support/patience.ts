/** Time limits only end a test that has failed, so they leave room for a slow and busy machine. */

/** For one action, assertion or election. */
export const STEP_MS = 90_000;

export const TEST_MS = 600_000;
