import { useNavigate } from 'react-router';
import type { RowSeed } from './model/row';
import { NEW_PURCHASE } from './paths';

/** The navigation state that fills a new purchase. The material and the quantity are for the files. */
export interface Start {
  rows?: RowSeed[];
  files?: File[];
  material?: string;
  quantity?: number;
}

export function useStartPurchase(): (start: Start) => void {
  const navigate = useNavigate();
  return (start) => void navigate(NEW_PURCHASE, { state: start });
}
