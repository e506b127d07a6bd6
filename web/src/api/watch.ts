import { problemOf } from './problem';
import { connected, signedInAgain, sleep } from './retry';

/** The server sends something at least every 15 s; a quieter stream has lost its node. */
const SILENCE_MS = 25_000;

interface Revised {
  header?: { revision: bigint };
  continued?: boolean;
}

/**
 * Follows a watch until `signal` aborts, and resumes it after a failover. `open` gets the revision to start from: 0 at first
 * and when the server no longer has the changes. `receive` learns whether a message is the first of such a fresh start.
 */
export async function watch<R extends Revised>(
  open: (startRevision: bigint, signal: AbortSignal) => AsyncIterable<R>,
  receive: (message: R, isFreshStart: boolean) => void,
  signal: AbortSignal,
): Promise<void> {
  let [next, failures] = [0n, 0];
  while (!signal.aborted) {
    const attempt = new AbortController();
    const abort = (): void => attempt.abort();
    signal.addEventListener('abort', abort);
    let timer = setTimeout(abort, SILENCE_MS);
    try {
      let isFreshStart = next === 0n;
      for await (const message of open(next, attempt.signal)) {
        clearTimeout(timer);
        timer = setTimeout(abort, SILENCE_MS);
        connected.set(true);
        receive(message, isFreshStart);
        [isFreshStart, failures] = [false, 0];
        if (message.header && !message.continued) next = message.header.revision + 1n;
      }
    } catch (error) {
      if (signal.aborted) return;
      const { reason } = problemOf(error);
      if (reason === 'COMPACTED') next = 0n;
      else if (reason === 'UNAUTHENTICATED') await signedInAgain();
      else if (failures > 0) connected.set(false);
    } finally {
      clearTimeout(timer);
      signal.removeEventListener('abort', abort);
      abort();
    }
    await sleep(Math.min(5000, 250 * 2 ** failures++));
  }
}
