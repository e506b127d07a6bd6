/** The catalogue of server texts. `Entry` describes its form; `drift.test.ts` checks every key against the Rust sources. */

import type { Entry } from '../pattern';
import { ACCEPTED_ORDERS } from './accepted';
import { ACCEPTED_ADMIN } from './acceptedAdmin';
import { ACCEPTED_PLANTS } from './acceptedPlants';
import { ACCEPTED_BILLING, BILLING } from './billing';
import { FAULTS } from './faults';
import { ORDERS } from './orders';
import { PLANTS } from './plants';
import { PROTOCOL_FAULTS } from './protocolFaults';
import { REMOTE } from './remote';
import { SERVICE } from './service';
import { SPREADSHEETS } from './spreadsheets';

export const ACCEPTED: readonly Entry[] = [
  ...ACCEPTED_ORDERS,
  ...ACCEPTED_PLANTS,
  ...ACCEPTED_ADMIN,
  ...ACCEPTED_BILLING,
];

export const TEXTS: readonly Entry[] = [
  ...ORDERS,
  ...PLANTS,
  ...SERVICE,
  ...BILLING,
  ...SPREADSHEETS,
  ...REMOTE,
  ...FAULTS,
  ...PROTOCOL_FAULTS,
];
