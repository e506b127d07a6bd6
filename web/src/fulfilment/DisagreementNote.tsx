import type { ReactNode } from 'react';
import { type Disagreement, DisagreementKind } from '../gen/millpool/v1/outcome_pb';
import { type Translate, useT } from '../i18n';
import { nowS } from '../lib/clock';
import { useFormat } from '../lib/format';
import { type Fact, Facts } from '../ui/Facts';
import { ClaimNote } from './ClaimNote';
import { isClaim } from './steps';

/** What a count means in a disagreement of this kind. */
export function claimText(kind: DisagreementKind, pieces: number, t: Translate): string {
  if (kind === DisagreementKind.FIRST_ARTICLE)
    return pieces > 0 ? t('first article good', '首件合格') : t('first article not good', '首件不合格');
  if (kind === DisagreementKind.QUALITY) return t(`${pieces} pcs good`, `合格 ${pieces} 件`);
  if (kind === DisagreementKind.FINISHED) return t(`${pieces} pcs finished`, `已完成 ${pieces} 件`);
  return t(`${pieces} pcs`, `${pieces} 件`);
}

/** Both sides' records and what happens next, or how it was settled. */
export function DisagreementNote({ disagreement }: { disagreement: Disagreement | undefined }): ReactNode {
  const [t, format] = [useT(), useFormat()];
  if (!disagreement) return null;
  if (isClaim(disagreement)) return <ClaimNote claim={disagreement} />;

  const { kind, supplierPieces, objectorPieces, answerByS, liableName } = disagreement;
  if (disagreement.settledAtS > 0) {
    const settled = claimText(kind, disagreement.settledPieces, t);
    return (
      <div className="muted">
        {t(`Disagreement settled: ${settled}.`, `分歧已解决：${settled}。`)}
        {liableName && t(` ${liableName} is liable.`, `责任方为${liableName}。`)}
      </div>
    );
  }
  const claim = (name: string, pieces: number): Fact => [
    t(`${name} says`, `${name}记录`),
    <b>
      {kind === DisagreementKind.UNSENT && pieces === 0 ? t('not sent', '未登记发货') : claimText(kind, pieces, t)}
    </b>,
  ];
  const by = format.dateTime(answerByS);
  const next = [
    kind === DisagreementKind.COUNT &&
      (supplierPieces === objectorPieces
        ? t('The counts now agree. Who caused the delay is still open.', '数量已一致，延误责任尚待确定。')
        : t(`Planning uses ${objectorPieces} pcs meanwhile.`, `暂按 ${objectorPieces} 件排产。`)),
    disagreement.withholdsCharges && t('Charges wait until it is settled.', '解决前暂不计费。'),
    answerByS > nowS()
      ? t(`Unless one side concedes by ${by}, the operator rules.`, `${by} 前如无一方认可，由运营方裁定。`)
      : t('The operator rules, unless one side concedes first.', '现由运营方裁定，裁定前任一方仍可认可对方。'),
  ];
  return (
    <div className="quoted" role="group" aria-label={t('Disagreement', '分歧')}>
      <Facts
        items={[claim(disagreement.supplierName, supplierPieces), claim(disagreement.objectorName, objectorPieces)]}
      />
      {next.filter(Boolean).join(t(' ', ''))}
    </div>
  );
}
