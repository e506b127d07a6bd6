import { Cargo, type Fulfilment, type PartTransfer } from '../gen/millpool/v1/fulfilment_pb';

export interface Arrival {
  sentAtS: bigint;
  atS: bigint;
  isReceived: boolean;
}

/** As for the late credit, a trip takes its usual time unless the buyer signs sooner. */
function timeOf({ receivedAtS, dueS }: PartTransfer): bigint {
  return receivedAtS > 0n && receivedAtS < dueS ? receivedAtS : dueS;
}

/** The arrival of an order's last parts, once all have left. */
export function arrivalOf(fulfilment: Fulfilment | undefined): Arrival | undefined {
  const legs = fulfilment?.transfers.filter(({ cargo }) => cargo === Cargo.PARTS) ?? [];
  if (legs.length === 0 || legs.some(({ sentAtS }) => sentAtS === 0n)) return undefined;

  const last = legs.reduce((latest, leg) => (timeOf(leg) > timeOf(latest) ? leg : latest));
  return { sentAtS: last.sentAtS, atS: timeOf(last), isReceived: legs.every(({ receivedAtS }) => receivedAtS > 0n) };
}
