import type { Carbon } from '../gen/millpool/v1/booking_pb';

/** Without a grid factor the machines count as 0, which would read as clean. Without power figures they are a guess. */
export function isKnown(carbon: Carbon | undefined): carbon is Carbon {
  return carbon !== undefined && !carbon.isEstimated && carbon.gridFactors.length > 0 && carbon.totalG > 0;
}
