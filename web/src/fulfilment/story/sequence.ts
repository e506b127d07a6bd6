import {
  Cargo,
  EndCause,
  type Fulfilment,
  JobStage,
  type PartTransfer,
  type PlantJob,
} from '../../gen/millpool/v1/fulfilment_pb';
import type { Subject } from '../steps';

/** Those of the remaining `legs` that bring pieces to a job. A lot can travel in several shipments. */
function legsBefore(job: PlantJob, legs: PartTransfer[]): PartTransfer[] {
  if (job.stage === JobStage.ENDED && !job.assignments.some(({ startedAtS }) => startedAtS)) return [];
  const cargoes = job.operations[0] === 0 ? [Cargo.MATERIAL] : [Cargo.MATERIAL, Cargo.WORKPIECES];
  const inbound = legs.filter(({ cargo }) => cargoes.includes(cargo));
  const first = inbound.findIndex(({ to }) => to?.plantId === job.plantId);
  if (first < 0) return [];
  const next = inbound.findIndex(({ to }, index) => index > first && to?.plantId !== job.plantId);
  return next < 0 ? inbound : inbound.slice(0, next);
}

/** A lot's transfers, jobs, held reports and rejections, in the order in which its pieces meet them. */
export function sequenceOf(fulfilment: Fulfilment, bookingId: string): Subject[] {
  const all = fulfilment.jobs.filter((job) => job.bookingId === bookingId);
  // Plants that the plan only considered are left out, unless the reader sees no other.
  const asked = all.filter(({ endCause }) => endCause !== EndCause.REPLANNED);
  const jobs = asked.length > 0 ? asked : all;
  const trips = (transfers: PartTransfer[]): Subject[] => transfers.map((transfer) => ({ bookingId, transfer }));
  const steps: Subject[] = [];
  let legs = fulfilment.transfers.filter((transfer) => transfer.bookingId === bookingId);
  for (const job of jobs) {
    const before = legsBefore(job, legs);
    const held = fulfilment.heldReports.filter(({ jobId }) => jobId === job.id);
    legs = legs.filter((leg) => !before.includes(leg));
    steps.push(...trips(before), { bookingId, job }, ...held.map((heldReport) => ({ bookingId, job, heldReport })));
  }
  return [
    ...steps,
    ...trips(legs.filter(({ cargo }) => cargo !== Cargo.RETURN)),
    ...jobs.flatMap((job) =>
      fulfilment.rejections.filter(({ jobId }) => jobId === job.id).map((rejection) => ({ bookingId, job, rejection })),
    ),
    ...trips(legs.filter(({ cargo }) => cargo === Cargo.RETURN)),
  ];
}
