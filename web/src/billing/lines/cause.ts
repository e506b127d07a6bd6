import type { Translate } from '../../i18n';

/** Chinese, and then English from the first Latin word after the Chinese has ended. Either half can hold numbers. */
const BILINGUAL = /^(.*[\u3000-\u9fff\uff00-\uffef](?: [\d.]+%)?) ([A-Za-z\d][ -~’]*)$/;

/** The reader's half of a note that the server wrote as "中文 English". Any other text stays whole. */
export function causeOf(note: string, t: Translate): string {
  const [, chinese, english] = BILINGUAL.exec(note) ?? [];
  return chinese && english ? t(english, chinese) : note;
}
