import type { ReactNode } from 'react';
import type { PricedLine } from '../gen/millpool/v1/quotation_pb';
import type { CommercialTerms } from '../gen/millpool/v1/terms_pb';
import { useT } from '../i18n';
import { useLineTerms } from './terms';

interface Props {
  terms: CommercialTerms | undefined;
  lines: PricedLine[];
  isOpen?: boolean;
}

export function FoldedTerms({ terms, lines, isOpen }: Props): ReactNode {
  const t = useT();
  const title = t('Terms', '商务条款');
  const applying = useLineTerms(terms, lines);
  if (lines.length === 0) return null;

  return (
    <details className="draft-more" open={isOpen}>
      <summary>{title}</summary>
      <ul className="term-list" aria-label={title}>
        {applying.map(([label, text]) => (
          <li key={label}>
            <strong>{label}</strong>
            {t(': ', '：')}
            {text}
          </li>
        ))}
      </ul>
    </details>
  );
}
