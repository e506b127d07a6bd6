import type { ReactNode } from 'react';
import { type Disagreement, DisagreementKind } from '../gen/millpool/v1/outcome_pb';
import { type Translate, useT } from '../i18n';
import { nowS } from '../lib/clock';
import { type Format, useFormat } from '../lib/format';

function demandOf(claim: Disagreement, t: Translate, format: Format): string {
  const who = claim.supplierName;
  if (claim.kind === DisagreementKind.SENT_EARLIER) {
    const at = format.dateTime(claim.claimedSentAtS);
    return t(`${who} says that it left on ${at}.`, `${who}称实际发货时间为 ${at}。`);
  }

  const whom = claim.objectorName || t('the alliance', '联盟');
  if (!claim.claimedFen) return t(`${who} claims damages from ${whom}.`, `${who}向${whom}索赔。`);

  const amount = format.money(claim.claimedFen);
  return t(`${who} claims ${amount} from ${whom}.`, `${who}向${whom}索赔 ${amount}。`);
}

function stateOf(claim: Disagreement, t: Translate, format: Format): string {
  if (!claim.settledAtS) {
    const by = format.dateTime(claim.answerByS);
    return claim.answerByS > nowS()
      ? t(`Unless it is granted by ${by}, the operator rules.`, `${by} 前未获同意的，由运营方裁定。`)
      : t('The operator rules on it.', '现由运营方裁定。');
  }
  if (!claim.isGranted) return t('Withdrawn or refused.', '已撤回或被驳回。');
  if (!claim.awardedFen) return t('Granted.', '已获认可。');

  const payer = claim.liableName || t('the alliance', '联盟');
  const amount = format.money(claim.awardedFen);
  return t(`Granted: ${payer} pays ${amount}.`, `已由${payer}赔偿 ${amount}。`);
}

/** What a party claims, and how that stands. */
export function ClaimNote({ claim }: { claim: Disagreement }): ReactNode {
  const t = useT();
  const format = useFormat();

  return (
    <div className={claim.settledAtS ? 'muted' : 'quoted'} role="group" aria-label={t('Claim', '申请')}>
      <div>{demandOf(claim, t, format)}</div>
      {stateOf(claim, t, format)}
    </div>
  );
}
