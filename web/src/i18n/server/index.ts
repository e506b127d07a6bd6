import type { Problem } from '../../api/problem';
import { useT } from '..';

/** Puts what the coordinator says, which is English, into the user's language. */
export interface ServerText {
  /** A refusal or failure as a sentence. With `atField`, it is shown at its field and does not name it again. */
  problem(problem: Problem, options?: { atField?: boolean; zone?: string }): string;
  /** Any other server text: a note, a reason of Explain, a disturbance, a spreadsheet problem, an agent fault. */
  text(english: string): string;
}

export function useServerText(): ServerText {
  const t = useT();
  return {
    problem: (problem) => (problem.reason === 'OFFLINE' ? t('No connection.', '无法连接。') : problem.message),
    text: (english) => english,
  };
}
