import { Store } from '../lib/store';
import { isTransient, problemOf } from './problem';

/** Whether the last request reached a working cluster. */
export const connected = new Store(true);

/** True while requests wait for the user to sign in again. */
export const sessionEnded = new Store(false);

/** Long enough for an election, and for a proxy to find another node. */
const PATIENCE_MS = 12_000;

/** Transient reasons that come from a working cluster. */
const BUSY = ['OVERLOADED', 'UPGRADING'];

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Asks the user to sign in again over the present page, and resolves when they have. */
export function signedInAgain(): Promise<void> {
  sessionEnded.set(true);
  return new Promise((resolve) => {
    const unsubscribe = sessionEnded.subscribe(() => {
      unsubscribe();
      resolve();
    });
  });
}

/** Repeats a request through a failover and an ended session. `inDoubt` says that an earlier attempt may have been applied. */
export async function persistently<T>(attempt: (inDoubt: boolean) => Promise<T>, signal?: AbortSignal): Promise<T> {
  let [since, inDoubt] = [Date.now(), false];
  for (let pause = 200; ; pause = Math.min(2000, pause * 2)) {
    try {
      const result = await attempt(inDoubt);
      connected.set(true);
      return result;
    } catch (error) {
      const problem = problemOf(error);
      if (signal?.aborted) throw error;
      if (problem.reason === 'UNAUTHENTICATED') {
        await signedInAgain();
        since = Date.now();
        continue;
      }
      connected.set(!isTransient(problem) || BUSY.includes(problem.reason));
      if (!isTransient(problem) || Date.now() - since > PATIENCE_MS) throw error;
      inDoubt ||= problem.reason === 'OFFLINE' || problem.reason === 'OUTCOME_UNKNOWN';
      await sleep(pause);
    }
  }
}
