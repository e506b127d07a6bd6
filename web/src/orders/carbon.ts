import type { Carbon } from '../gen/millpool/v1/booking_pb';

/** Without a grid factor or power figures the machines count as 0, which would read as clean. */
export function isKnown(carbon: Carbon | undefined): carbon is Carbon {
  return carbon !== undefined && carbon.gridFactors.length > 0 && carbon.totalG > 0;
}
