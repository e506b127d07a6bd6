/** The pay that a finish or a scrap report leads to. */

import type { ReactNode } from 'react';
import { useFulfilmentRules } from '../../api/policy';
import { useSeesMoney } from '../../auth/rights';
import { useFulfilment } from '../../fulfilment/api';
import { Consequences, Previewed } from '../../fulfilment/Consequences';
import { type Preview, useStepPreview } from '../../fulfilment/preview';
import type { Fulfilment } from '../../gen/millpool/v1/fulfilment_pb';
import type { Consequence } from '../../gen/millpool/v1/outcome_pb';
import { useT } from '../../i18n';
import { nowS } from '../../lib/clock';
import { shopFloorService } from '../common/data';

export type ReportRequest = Exclude<Parameters<typeof shopFloorService.reportWork>[0], { $typeName: string }>;

/** Pay follows the clock while the dialog is open. */
const REFRESH_MS = 5000;

/** A preview is some seconds old when it is confirmed, so the policy must allow that much backdating. */
const BACKDATE_MIN_S = 600;

interface PreviewedPay {
  consequences: Consequence[];
  /** For a finish: the setup and run time that counts for pay. */
  workedS: number;
  /** The time that the preview gave an undated report. A report with this time posts exactly these amounts. */
  atS: bigint | undefined;
}

export interface Pay extends Preview<PreviewedPay> {
  fulfilment: Fulfilment | undefined;
}

/** The present. This device's clock can lag, and a finish cannot come before what is already recorded. */
function presentS({ timeline, jobs }: Fulfilment): bigint {
  const starts = jobs.flatMap(({ assignments }) => assignments.map(({ startedAtS }) => Number(startedAtS)));
  return BigInt(Math.max(nowS(), Number(timeline.at(-1)?.atS ?? 0), ...starts));
}

/** `request` is undefined while there is nothing to preview. `clock` dates a report that has no time. */
export function usePayPreview(request: ReportRequest | undefined, clock?: () => bigint): Preview<PreviewedPay> {
  const seesMoney = useSeesMoney();

  async function ask(asked: ReportRequest): Promise<PreviewedPay> {
    const atS = clock?.();
    const dated = { ...asked, atS: asked.atS || atS };
    const { consequences, workedS } = await shopFloorService.reportWork({ ...dated, confirmed: true, preview: true });
    return { consequences, workedS: Number(workedS), atS };
  }

  // Somebody who sees no money gets only the worked time of a finish, and need not wait for it.
  const isFinish = request?.report?.case === 'finished';
  const preview = useStepPreview(seesMoney || isFinish ? request : undefined, ask, REFRESH_MS);
  return seesMoney ? preview : { ...preview, isEnabled: false, blocks: false };
}

/** `bookingId` is undefined for own work, and `request` while the form is incomplete. */
export function usePay(bookingId: string | undefined, request: ReportRequest | undefined): Pay {
  const { data: fulfilment, isLoading } = useFulfilment(bookingId ?? '', Boolean(bookingId));
  const seesMoney = useSeesMoney();
  const backdateS = useFulfilmentRules()?.backdateS ?? BACKDATE_MIN_S;

  const isDated = seesMoney && fulfilment && request?.report?.case === 'finished' && backdateS >= BACKDATE_MIN_S;
  const preview = usePayPreview(fulfilment && request, isDated ? () => presentS(fulfilment) : undefined);
  return { ...preview, fulfilment, blocks: preview.blocks || (seesMoney && isLoading) };
}

export function ReportPay({ pay, isFinish }: { pay: Preview<PreviewedPay>; isFinish?: boolean }): ReactNode {
  const t = useT();
  const posted = isFinish ? t('Your net pay:', '本次净收入') : undefined;
  return (
    <Previewed preview={pay}>
      {({ consequences }) => <Consequences consequences={consequences} posted={posted} />}
    </Previewed>
  );
}
