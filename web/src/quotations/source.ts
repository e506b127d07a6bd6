import { TimesSource } from '../gen/millpool/v1/quotation_pb';
import type { Translate } from '../i18n';

export function sourceText(source: TimesSource, t: Translate): string {
  switch (source) {
    case TimesSource.EARLIER_ORDER:
      return t('Times from an earlier order', '工时沿用以往订单');
    case TimesSource.NC_PROGRAM:
      return t('Times from an NC program', '工时取自数控程序');
    default:
      return t('Times from the buyer', '工时由需求方填写');
  }
}
