/** The pay that a finish or a scrap report leads to, under the rules for fair outcomes. */

import type { ReactNode } from 'react';
import { useSeesMoney } from '../../auth/rights';
import { useFulfilment } from '../../fulfilment/api';
import { Consequences, Previewed } from '../../fulfilment/Consequences';
import { type Preview, useStepPreview } from '../../fulfilment/preview';
import type { ReportWorkResponse } from '../../gen/millpool/v1/shopfloor_pb';
import { useT } from '../../i18n';
import { shopFloorService } from '../common/data';

export type ReportRequest = Exclude<Parameters<typeof shopFloorService.reportWork>[0], { $typeName: string }>;

/** Pay follows the clock while the dialog is open. */
const REFRESH_MS = 5000;

interface Pay extends Preview<ReportWorkResponse> {
  isFair: boolean;
}

/** `request` is undefined while there is nothing to preview. */
export function usePayPreview(request: ReportRequest | undefined): Preview<ReportWorkResponse> {
  return useStepPreview(
    useSeesMoney() ? request : undefined,
    (asked) => shopFloorService.reportWork({ ...asked, confirmed: true, preview: true }),
    REFRESH_MS,
  );
}

/** `bookingId` is undefined for own work, and `request` while the form is incomplete. */
export function usePay(bookingId: string | undefined, request: ReportRequest | undefined): Pay {
  const [fulfilment, seesMoney] = [useFulfilment(bookingId ?? '', Boolean(bookingId)), useSeesMoney()];
  const isFair = fulfilment.data?.hasFairOutcomes ?? false;
  const preview = usePayPreview(isFair ? request : undefined);
  return { ...preview, isFair, blocks: preview.blocks || (seesMoney && fulfilment.isLoading) };
}

export function ReportPay({ pay, isFinish }: { pay: Preview<ReportWorkResponse>; isFinish?: boolean }): ReactNode {
  const t = useT();
  const posted = isFinish ? t('Your net pay:', '本次净收入') : undefined;
  return (
    <Previewed preview={pay}>
      {({ consequences }) => <Consequences consequences={consequences} posted={posted} />}
    </Previewed>
  );
}
