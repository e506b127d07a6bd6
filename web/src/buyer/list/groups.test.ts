import { create } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import { type Booking, BookingSchema } from '../../gen/millpool/v1/booking_pb';
import { EnquirySchema } from '../../gen/millpool/v1/parts_pb';
import { PurchaseSummarySchema } from '../../gen/millpool/v1/purchase_pb';
import { QuotationSummarySchema } from '../../gen/millpool/v1/quotation_pb';
import { type Buying, groupsOf } from './groups';

const NOTHING: Buying = { purchases: [], quotations: [], enquiries: [] };

function booking(serial: number, reference: string, purchaseNumber = ''): Booking {
  return create(BookingSchema, { id: `b${serial}`, createdAtS: BigInt(serial), order: { reference }, purchaseNumber });
}

function outline(bookings: Booking[], buying: Partial<Buying> = {}): string[] {
  const groups = groupsOf(bookings, { ...NOTHING, ...buying });
  return groups.map(({ number, lines }) => `${number}: ${lines.map(({ kind }) => kind).join(' ')}`);
}

test('orders stand under their number, and the latest number comes first', () => {
  const bookings = [booking(1, 'PO-1'), booking(2, ''), booking(3, ''), booking(4, 'PO-1 法兰', 'PO-1')];

  expect(outline(bookings)).toEqual(['PO-1: order order', 'b3: order', 'b2: order']);
});

test('a booked row is listed once, also if its order has another number or is purged', () => {
  const booked = ['b1', 'b2', 'purged'].map((bookingId) => ({ booking: { bookingId } }));
  const purchase = create(PurchaseSummarySchema, { id: 'P20270118-001', number: 'PO-1', rows: [...booked, {}] });

  expect(outline([booking(1, 'PO-1'), booking(2, 'PO-2')], { purchases: [purchase] })).toEqual([
    'PO-2: order',
    'PO-1: order row row',
  ]);
});

test('a quotation or an enquiry has a line only if no purchase or order stands for it', () => {
  const purchases = [create(PurchaseSummarySchema, { id: 'P20270118-001', updatedAtS: 3n })];
  const quotations = [
    { number: 'Q1', lines: 1, purchaseId: 'P20270118-001' },
    { number: 'Q2', lines: 2, bookedLines: 1, createdAtS: 2n },
    { number: 'Q3', lines: 1, bookedLines: 1 },
  ].map((fields) => create(QuotationSummarySchema, fields));
  const enquiries = [
    { id: 'q1', order: { details: { line: 'P20270118-001/1' } } },
    { id: 'q2', order: {}, bookingId: 'b1' },
    { id: 'q3', order: {} },
  ].map((fields) => create(EnquirySchema, fields));

  expect(outline([], { purchases, quotations, enquiries })).toEqual([
    'P20270118-001: row',
    'Q2: quotation',
    'q3: enquiry',
  ]);
  expect(groupsOf([], { purchases, quotations, enquiries })[0]!.ids).toEqual(['P20270118-001', 'Q1']);
});
