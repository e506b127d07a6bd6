import { type ReactNode, useLayoutEffect, useState } from 'react';
import { Navigate } from 'react-router';
import { useEditor } from '../purchase/context';
import { purchaseOf } from './convert';
import { useBasket } from './store';

/** Fills the open purchase from the basket, which is emptied only once the server has the purchase. */
export default function FromBasket({ children }: { children: ReactNode }): ReactNode {
  const editor = useEditor();
  const [current, store] = useBasket();
  const [basket] = useState(current);

  useLayoutEffect(() => {
    if (basket.lines.length === 0) return;

    editor.begin(purchaseOf(basket), `basket-${basket.requestId}`);
    // It outlasts the page, as the save does.
    const unsubscribe = editor.subscribe(() => {
      if (!editor.get().purchase) return;
      unsubscribe();
      store.remove(basket.lines);
    });
  }, [basket, editor, store]);

  return basket.lines.length > 0 ? children : <Navigate to="/purchases" replace />;
}
