import { randomUUID } from 'node:crypto';
import type { MessageInitShape } from '@bufbuild/protobuf';
import { Code, ConnectError } from '@connectrpc/connect';
import { expect, type Page } from '@playwright/test';
import { AdminService, Role } from '../../src/gen/millpool/v1/admin_pb';
import { BookingService, type OrderSchema, PauseRule } from '../../src/gen/millpool/v1/booking_pb';
import { CapacityService } from '../../src/gen/millpool/v1/capacity_pb';
import { PeopleService } from '../../src/gen/millpool/v1/people_pb';
import { PlantService } from '../../src/gen/millpool/v1/plant_pb';
import { type ReportWorkRequestSchema, ShopFloorService } from '../../src/gen/millpool/v1/shopfloor_pb';
import { type Cluster, patiently } from './cluster';

export const PASSWORD = 'five-axis-2027';
export const id = (): string => randomUUID();
export const inDays = (days: number): bigint => BigInt(Math.round(Date.now() / 1000 + days * 86_400));

/** Adds a member whose one plant has the same id, with machines that are lent around the clock. */
export async function addPlant(cluster: Cluster, plant: string, name: string, classes: string[], rateYuan = 120) {
  const capacity = cluster.client(CapacityService);
  await capacity.putMember({ requestId: id(), member: { id: plant, name } });
  const place = { timeZone: 'Asia/Shanghai', gridRegion: 'CN-CQ', eastM: BigInt(rateYuan * 50) };
  await capacity.putPlant({ requestId: id(), plant: { id: plant, memberId: plant, name, ...place } });
  const machines = classes.map((className, index) => ({
    machine: {
      id: `${plant}-${className}-${index + 1}`,
      plantId: plant,
      name: `${className.toUpperCase()} ${index + 1}`,
      className,
      axes: className === 'five-axis' ? 5 : 3,
      envelope: { xMm: 800, yMm: 600, zMm: 500 },
      massMaxG: 400_000n,
      toleranceUm: 10,
      materials: ['aluminium', 'steel'],
      changeoverDefaultS: 600,
      rateFenPerHour: BigInt(rateYuan * 100),
      setupRateFenPerHour: 8000n,
      // Machines that cost more are faster.
      speedPermille: 400 + rateYuan * 5,
      power: { idleW: 1000, setupW: 2000, cuttingW: rateYuan * 100 },
    },
    shifts: [{ weekdays: [1, 2, 3, 4, 5, 6, 7], startMinute: 0, endMinute: 1440 }],
  }));
  await cluster.client(PlantService).importMachines({ requestId: id(), plantId: plant, machines });
}

export async function addPerson(cluster: Cluster, login: string, role: Role, companyId = '', companyName = '') {
  const person = { login, name: login.split('@')[0], role, companyId, companyName };
  await cluster.client(PeopleService).invitePerson({ requestId: id(), person, password: PASSWORD });
}

/** Makes every day a working day, so that the weekday does not matter. */
export async function workEveryDay(cluster: Cluster) {
  const admin = cluster.client(AdminService);
  const policy = (await admin.getPolicy({})).policy!;
  policy.fulfilment!.workdays = 7;
  await admin.putPolicy({ requestId: id(), policy, expectedRevision: policy.revision });
}

/** Two members, two buyers and an operator. Logins: planner@PLANT.example, buyer@BUYER.example, operator@alliance.example. */
export async function seedAlliance(cluster: Cluster) {
  await workEveryDay(cluster);
  await addPlant(cluster, 'jialing', '嘉陵精密', ['mill', 'mill', 'lathe', 'five-axis'], 120);
  await addPlant(cluster, 'beibei', '北碚机械', ['mill', 'grinder', 'five-axis'], 200);
  await addPerson(cluster, 'planner@jialing.example', Role.MEMBER, 'jialing');
  await addPerson(cluster, 'planner@beibei.example', Role.MEMBER, 'beibei');
  await addPerson(cluster, 'buyer@yubei.example', Role.BUYER, 'yubei', '渝北机器人');
  await addPerson(cluster, 'buyer@nanan.example', Role.BUYER, 'nanan', '南岸医疗器械');
  await addPerson(cluster, 'operator@alliance.example', Role.OPERATOR);
}

/** A person's session token, for `cluster.client`. */
export function tokenOf(cluster: Cluster, login: string, node = 0): Promise<string> {
  return patiently(() => signIn(cluster.nodes[node].url, login));
}

async function signIn(url: string, login: string): Promise<string> {
  const body = JSON.stringify({ login, password: PASSWORD });
  const response = await fetch(`${url}/auth/sign-in`, {
    method: 'POST',
    headers: { 'x-requested-with': 'test' },
    body,
  });
  if (response.status === 503) throw new ConnectError(await response.text(), Code.Unavailable);
  if (!response.ok) throw new Error(await response.text());
  return /millpool_session=([^;]+)/.exec(response.headers.get('set-cookie') ?? '')![1];
}

/** Opens a page as a person, without the sign-in form. */
export async function openAs(page: Page, cluster: Cluster, login: string, path = '/', node = 0) {
  await page
    .context()
    .addCookies([{ name: 'millpool_session', value: await tokenOf(cluster, login, node), url: cluster.url }]);
  await page.goto(cluster.nodes[node].url + path);
}

type OrderInit = Exclude<MessageInitShape<typeof OrderSchema>, { $typeName: string }>;

export function order(changes: OrderInit = {}): OrderInit {
  return {
    reference: 'PO-1',
    quantity: 20,
    material: '6061-T6',
    size: { xMm: 150, yMm: 80, zMm: 25 },
    massG: 800n,
    route: [{ className: 'mill', setupS: 1200, runSPerPiece: 360, pause: PauseRule.BETWEEN_PIECES }],
    dueS: inDays(7),
    ...changes,
  };
}

export async function book(cluster: Cluster, token: string, changes: OrderInit = {}) {
  return (await cluster.client(BookingService, token).book({ requestId: id(), order: order(changes) })).booking!;
}

/** Applies for a buyer's account. */
export async function apply(cluster: Cluster, login: string, companyName: string) {
  const body = JSON.stringify({
    login,
    name: 'Purchasing',
    companyName,
    note: '减速机壳体，每月约 200 件',
    password: PASSWORD,
  });
  const response = await fetch(`${cluster.url}/auth/apply`, {
    method: 'POST',
    headers: { 'x-requested-with': 'test' },
    body,
  });
  expect(response.status).toBe(200);
}

/** Uploads a buyer's file, and returns it as an order lists it. */
export async function upload(cluster: Cluster, token: string, name: string, body: Buffer) {
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(`${cluster.url}/drawings?${new URLSearchParams({ name })}`, {
    method: 'POST',
    headers,
    body,
  });
  return { name, sha256: (await response.json()).sha256, bytes: BigInt(body.length) };
}

export const step = (className: string, runSPerPiece = 600) => ({ ...order().route![0], className, runSPerPiece });

export type Report = MessageInitShape<typeof ReportWorkRequestSchema>['report'];

/** It is confirmed, because a test works implausibly fast. */
export function report(cluster: Cluster, machineId: string, report: Report) {
  return cluster.client(ShopFloorService).reportWork({ requestId: id(), machineId, report, confirmed: true });
}
