import { Cargo, type Todo, TodoKind } from '../../gen/millpool/v1/fulfilment_pb';
import { isNotice } from '../todos';
import { grouped, isSameTrip } from './lines';

export function purchaseOf(todo: Todo): string {
  return todo.purchaseNumber || todo.reference;
}

function isSamePurchase(a: Todo, b: Todo): boolean {
  return a.reference !== '' && purchaseOf(a) === purchaseOf(b) && !isNotice(a) && !isNotice(b);
}

function isSameDelivery(a: Todo, b: Todo): boolean {
  if (a.kind !== b.kind || a.isWaiting !== b.isWaiting) return false;
  if (a.kind === TodoKind.INSPECT_PARTS) return a.lot?.location?.companyName === b.lot?.location?.companyName;
  if (a.kind !== TodoKind.SEND && a.kind !== TodoKind.RECEIVE) return false;

  return a.transfer?.cargo === Cargo.PARTS && b.transfer?.cargo === Cargo.PARTS && isSameTrip(a.transfer, b.transfer);
}

/** The rows of a to-do list. Notices come first, a purchase's lines follow its most urgent one, and a delivery is one row. */
export function rowsOf(todos: Todo[]): [Todo, ...Todo[]][] {
  const sorted = [...todos].sort((a, b) => Number(isNotice(b)) - Number(isNotice(a)));
  return grouped(sorted, isSamePurchase).flatMap((purchase) => grouped(purchase, isSameDelivery));
}
