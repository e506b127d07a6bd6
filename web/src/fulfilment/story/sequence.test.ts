import { create, type MessageInitShape } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { Cargo, FulfilmentSchema, JobStage } from '../../gen/millpool/v1/fulfilment_pb';
import { targetOf } from '../steps';
import { sequenceOf } from './sequence';

const bookingId = 'b1';
const job = (id: number, plantId: string, operation: number) => ({ id, bookingId, plantId, operations: [operation] });
const leg = (id: number, plantId: string, cargo = Cargo.WORKPIECES) => ({ id, bookingId, cargo, to: { plantId } });
const idsOf = (fulfilment: MessageInitShape<typeof FulfilmentSchema>) =>
  sequenceOf(create(FulfilmentSchema, fulfilment), bookingId).map((subject) => targetOf(subject).id);

test('a decline, two shipments, an outside step and a rejection are in order', () => {
  const jobs = [
    { ...job(1, 'x', 0), stage: JobStage.ENDED },
    job(4, 'a', 0),
    job(7, 'b', 1),
    { ...job(11, 'a', 0), bookingId: 'b1-2' },
  ];
  const transfers = [
    leg(2, 'a', Cargo.MATERIAL),
    leg(3, 'a', Cargo.MATERIAL),
    leg(5, ''),
    leg(6, 'b'),
    leg(8, '', Cargo.PARTS),
    leg(10, 'b', Cargo.RETURN),
  ];
  expect(idsOf({ jobs, transfers, rejections: [{ id: 9, jobId: 7 }] })).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
});

test('a lot can return to the plant that had its material', () => {
  const jobs = [job(1, 'a', 0), job(3, 'b', 1), job(5, 'a', 2)];
  expect(idsOf({ jobs, transfers: [leg(2, 'b'), leg(4, 'a')] })).toEqual([1, 2, 3, 4, 5]);
});
