import { keepPreviousData, useQuery, type UseQueryResult } from '@tanstack/react-query';
import { createContext, use, useSyncExternalStore } from 'react';
import { type PricePurchaseResponse, type Purchase, RowStage } from '../gen/millpool/v1/purchase_pb';
import { useStore } from '../lib/store';
import { purchaseService } from './api';
import type { Editor } from './model/editor';
import { isUntouched } from './model/row';

export const EditorContext = createContext<Editor | undefined>(undefined);

/** The open purchase. The component renders again whenever it changes. */
export function useEditor(): Editor {
  const editor = use(EditorContext)!;
  useStore(editor);
  return editor;
}

/** The same within a row, which must not render again for each keystroke in another. */
export function useRowEditor(key: string): Editor {
  const editor = use(EditorContext)!;
  useStore(editor.uploadsOf(key));
  useSyncExternalStore(editor.subscribe, () => editor.get().purchase);
  useSyncExternalStore(editor.subscribe, () => editor.rows.map(isUntouched).join());
  return editor;
}

/** Answers and bookings change prices without a new revision. */
function pricingKey({ id, revision, rows }: Purchase): string {
  const answers = rows.flatMap(({ enquiries }) => enquiries.flatMap(({ plants }) => plants));
  return [
    [id, revision],
    rows.map(({ stage }) => stage),
    answers.map((plant) => [plant.stage, plant.fenPerPiece, plant.estimateFen, plant.validUntilS, plant.leadDays]),
  ].join();
}

/** The saved rows, planned together. It has no data while no row has times or is with plants. */
export function usePrices(purchase: Purchase | undefined): UseQueryResult<PricePurchaseResponse> {
  const enabled = !!purchase?.rows.some(({ stage }) => stage !== RowStage.NEEDS_TIMES && stage !== RowStage.BOOKED);
  return useQuery({
    queryKey: ['purchase-prices', purchase && pricingKey(purchase)],
    queryFn: ({ signal }) => purchaseService.pricePurchase({ id: purchase?.id }, { signal }),
    enabled,
    placeholderData: enabled ? keepPreviousData : undefined,
    gcTime: 0,
  });
}
