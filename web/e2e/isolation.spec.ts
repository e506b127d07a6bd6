/**
 * The buyer "yubei" has an order with a drawing, which the member "jialing" is making. Each test shows that the owners reach
 * something, so that the others' failure to reach it means something.
 */

import { Code, ConnectError } from '@connectrpc/connect';
import type { Page } from '@playwright/test';
import { AdminService, Role } from '../src/gen/millpool/v1/admin_pb';
import { AmendmentService } from '../src/gen/millpool/v1/amendment_pb';
import { type Booking, BookingService } from '../src/gen/millpool/v1/booking_pb';
import { CapacityService } from '../src/gen/millpool/v1/capacity_pb';
import { ResultsService } from '../src/gen/millpool/v1/results_pb';
import { InsightService } from '../src/gen/millpool/v1/insight_pb';
import { PeopleService, PersonAction } from '../src/gen/millpool/v1/people_pb';
import { IndicatorGroup, PlanService } from '../src/gen/millpool/v1/plan_pb';
import { PlantService } from '../src/gen/millpool/v1/plant_pb';
import { RemoteService } from '../src/gen/millpool/v1/remote_pb';
import { ShopFloorService } from '../src/gen/millpool/v1/shopfloor_pb';
import { Cluster } from './support/cluster';
import { addPerson, book, id, inDays, openAs, order, seedAlliance, tokenOf } from './support/seed';
import { expect, test } from './support/test';

const SECRET = 'PO-CONFIDENTIAL';
const CONTENT = '%PDF-1.4 confidential';
const LATHE = 'jialing-lathe-3';
const LOGINS = {
  buyer: 'buyer@yubei.example',
  member: 'planner@jialing.example',
  otherBuyer: 'buyer@nanan.example',
  otherMember: 'planner@beibei.example',
  operator: 'operator@alliance.example',
  auditor: 'auditor@alliance.example',
};
type Who = keyof typeof LOGINS | 'otherAgent';
const OUTSIDERS: Who[] = ['otherBuyer', 'otherMember', 'otherAgent'];

let cluster: Cluster;
const tokens = {} as Record<Who, string>;
let booking: Booking;
let drawing: { sha256: string; name: string; bytes: bigint };
let sessionId: string;

const route = (className: string) => [{ ...order().route![0], className }];

function http(who: Who, path: string, init: RequestInit = {}): Promise<Response> {
  return fetch(cluster.url + path, { ...init, headers: { authorization: `Bearer ${tokens[who]}` } });
}

/** Each of them is refused, as not allowed or as if the thing did not exist. */
async function expectRefused(who: Who[], call: (token: string) => Promise<unknown>) {
  for (const caller of who) {
    const outcome = await call(tokens[caller]).then(
      () => 'allowed',
      (error) => Code[ConnectError.from(error).code],
    );
    expect.soft(outcome, `${caller}: ${call}`).toMatch(/^(NotFound|PermissionDenied)$/);
  }
}

/** The response mentions `text` for the owner, and for nobody else; they may be refused instead. */
async function expectHidden(text: string, owner: Who, others: Who[], call: (token: string) => Promise<unknown>) {
  const read = async (who: Who) =>
    JSON.stringify(await call(tokens[who]), (_, value) => (typeof value === 'bigint' ? `${value}` : value));
  expect(await read(owner)).toContain(text);
  for (const who of others) {
    const seen = await read(who).catch((error) => {
      expect.soft([Code.NotFound, Code.PermissionDenied]).toContain(ConnectError.from(error).code);
      return '';
    });
    expect.soft(seen, `${who}: ${call}`).not.toContain(text);
  }
}

/** A watch's messages up to a revision that is at least the present one. */
async function watched(token: string, request: { startRevision?: bigint; bookingId?: string }) {
  const present = (await cluster.client(AdminService).getStatus({})).header!.revision;
  const [messages, stop] = [[] as unknown[], new AbortController()];
  // A change that the watcher may see ends the wait for the next heartbeat.
  const own = token === tokens.buyer || token === tokens.otherBuyer;
  const className = token === tokens.buyer ? 'lathe' : 'grinder';
  if (own && request.startRevision) await book(cluster, token, { route: route(className), reference: 'PO-OWN' });
  for await (const message of cluster.client(BookingService, token).watchBookings(request, { signal: stop.signal })) {
    messages.push(message);
    if (!message.continued && message.header!.revision >= present) break;
  }
  stop.abort();
  return messages;
}

test.beforeAll(async () => {
  cluster = await Cluster.start();
  await seedAlliance(cluster);
  await addPerson(cluster, LOGINS.auditor, Role.AUDITOR);
  for (const [who, login] of Object.entries(LOGINS)) tokens[who as Who] = await tokenOf(cluster, login);
  const principal = { role: Role.AGENT, id: 'beibei', expiresAtS: inDays(1) };
  tokens.otherAgent = (await cluster.client(AdminService).putPrincipal({ requestId: id(), principal })).token;

  const uploaded = await (await http('buyer', '/drawings?name=shaft.pdf', { method: 'POST', body: CONTENT })).json();
  drawing = { sha256: uploaded.sha256, name: uploaded.name, bytes: BigInt(uploaded.bytes) };
  booking = await book(cluster, tokens.buyer, {
    reference: SECRET,
    route: route('lathe'),
    details: { drawings: [drawing] },
  });
  await book(cluster, tokens.otherBuyer, { reference: 'PO-OWN', route: route('grinder') });
  const report = { case: 'started' as const, value: { bookingId: booking.id } };
  await cluster.client(ShopFloorService, tokens.member).reportWork({ requestId: id(), machineId: LATHE, report });
  const opened = await cluster
    .client(RemoteService, tokens.buyer)
    .openSession({ requestId: id(), bookingId: booking.id });
  sessionId = opened.session!.id;
});
test.afterAll(() => cluster.stop());

test("API: another company's bookings, watches and plan", async () => {
  const [bookingId, bookings] = [booking.id, (token: string) => cluster.client(BookingService, token)];
  const others: Who[] = [...OUTSIDERS, 'member'];
  await expectHidden(SECRET, 'buyer', others, (token) => bookings(token).getBooking({ bookingId }));
  await expectHidden(SECRET, 'buyer', others, (token) => bookings(token).listBookings({}));
  for (const request of [{}, { bookingId }, { startRevision: booking.revision }]) {
    await expectHidden(SECRET, 'buyer', others, (token) => watched(token, request));
  }
  await expectRefused([...others, 'auditor'], (token) => bookings(token).cancelBooking({ requestId: id(), bookingId }));
  await expectRefused([...others, 'auditor'], (token) =>
    bookings(token).confirmBooking({ requestId: id(), bookingId }),
  );
  await expectRefused([...others, 'auditor'], (token) =>
    cluster.client(AmendmentService, token).amendBooking({ requestId: id(), bookingId, order: order() }),
  );
  const plan = (token: string) => cluster.client(PlanService, token);
  await expectRefused(others, (token) => plan(token).explain({ bookingId }));
  for (const filter of [{}, { plantId: 'jialing' }, { machineId: LATHE }]) {
    await expectHidden(bookingId, 'member', OUTSIDERS, (token) => plan(token).getPlan(filter));
  }
  await expectHidden('costFen', 'auditor', [...others, 'buyer'], (token) => plan(token).getPlan({}));
  await expectRefused([...others, 'buyer'], (token) => plan(token).watchPlan({})[Symbol.asyncIterator]().next());
  await expectRefused([...others, 'buyer'], (token) => cluster.client(ResultsService, token).comparePlan({}));
  await expectRefused([...others, 'buyer'], (token) => cluster.client(InsightService, token).getInsights({}));
});

test("API: another member's jobs, calendar, offers, rates and indicators", async () => {
  const [plantId, bookingId] = ['jialing', booking.id];
  const others: Who[] = [...OUTSIDERS, 'buyer'];
  const floor = (token: string) => cluster.client(ShopFloorService, token);
  const capacity = (token: string) => cluster.client(CapacityService, token);
  const plant = (token: string) => cluster.client(PlantService, token);
  await expectHidden(SECRET, 'member', others, (token) => floor(token).getJob({ bookingId }));
  await expectHidden(SECRET, 'member', others, (token) => floor(token).getDispatchList({ plantId }));
  await expectHidden('state', 'member', others, (token) => floor(token).getAgentStatus({ plantId }));
  await expectHidden(plantId, 'member', others, (token) => plant(token).getCalendar({ plantId }));
  // A machine has no indicators in its first second.
  const indicators = () => cluster.client(PlanService, tokens.member).getIndicators({ machineId: LATHE });
  await expect.poll(async () => (await indicators()).indicators).not.toEqual([]);
  for (const filter of [{}, { machineId: LATHE }]) {
    await expectHidden(LATHE, 'member', others, (token) => capacity(token).listOffers(filter));
    await expectHidden(LATHE, 'member', others, (token) =>
      cluster.client(PlanService, token).getIndicators({ ...filter, group: IndicatorGroup.MACHINE }),
    );
  }
  await expectHidden('"rateFenPerHour":"12000"', 'member', others, (token) =>
    capacity(token).listMachines({ plantId }),
  );

  const writers: Who[] = [...others, 'auditor'];
  const offerId = (await capacity(tokens.member).listOffers({ machineId: LATHE })).offers[0].id;
  const windows = [{ startS: inDays(3), endS: inDays(4) }];
  await expectRefused(writers, (token) => capacity(token).withdrawOffer({ offerId, preview: true }));
  await expectRefused(writers, (token) => plant(token).blockTime({ machineIds: [LATHE], windows, preview: true }));
  await expectRefused(writers, (token) => plant(token).putCalendar({ requestId: id(), calendar: { plantId } }));
  await expectRefused(writers, (token) =>
    floor(token).reportWork({ requestId: id(), machineId: LATHE, report: { case: 'down', value: {} } }),
  );
});

test("API: another company's sessions and people", async () => {
  const remote = (token: string) => cluster.client(RemoteService, token);
  const people = (token: string) => cluster.client(PeopleService, token);
  await expectHidden(LATHE, 'buyer', OUTSIDERS, (token) => remote(token).getSession({ sessionId }));
  await expectHidden(sessionId, 'member', OUTSIDERS, (token) => remote(token).listSessions({}));
  await expectRefused([...OUTSIDERS, 'auditor'], (token) => remote(token).closeSession({ requestId: id(), sessionId }));
  await expectRefused(OUTSIDERS, (token) => remote(token).openSession({ requestId: id(), bookingId: booking.id }));

  const companies: Who[] = [...OUTSIDERS, 'buyer', 'member'];
  await expectHidden(LOGINS.buyer, 'buyer', [...OUTSIDERS, 'member'], (token) => people(token).listPeople({}));
  await expectHidden(LOGINS.member, 'member', [...OUTSIDERS, 'buyer'], (token) => people(token).listPeople({}));
  await expectHidden('yubei', 'auditor', companies, (token) => people(token).listBuyers({}));
  await expectHidden('beibei', 'auditor', companies, (token) => cluster.client(AdminService, token).listPrincipals({}));
  const reset = (token: string) =>
    people(token).updatePerson({ requestId: id(), login: LOGINS.buyer, action: PersonAction.RESET });
  await expectRefused([...OUTSIDERS, 'member', 'auditor'], reset);
  await expect(reset(tokens.buyer)).rejects.toThrow('last administrator');
});

test("API: exports hold nothing of another company's", async () => {
  for (const [file, text, owner] of [
    ['bookings.csv', SECRET, 'buyer'],
    ['plan.csv', booking.id, 'member'],
    ['plan.csv?plant=jialing', booking.id, 'member'],
  ] as const) {
    expect(await (await http(owner, `/tables/export/${file}`)).text()).toContain(text);
    for (const who of OUTSIDERS) {
      const response = await http(who, `/tables/export/${file}`);
      expect([200, 403, 404]).toContain(response.status);
      expect(await response.text(), `${who}: ${file}`).not.toContain(text);
    }
  }
  const cells = async (who: Who) =>
    (await (await http(who, '/tables/export/machines.csv?plant=jialing')).text()).split(',');
  expect(await cells('member')).toContain('120');
  for (const who of OUTSIDERS) expect(await cells(who), who).not.toContain('120');
});

test('API: only the buyer and the plant read a drawing, and its hash gives no access', async () => {
  const path = `/drawings/${booking.id}/${drawing.sha256}`;
  for (const who of ['buyer', 'member'] as const) expect(await (await http(who, path)).text()).toBe(CONTENT);
  for (const who of [...OUTSIDERS, 'operator', 'auditor'] as const) {
    expect([403, 404], who).toContain((await http(who, path)).status);
  }
  expect((await fetch(cluster.url + path)).status).toBe(401);

  const withDrawing = { route: route('grinder'), details: { drawings: [drawing] } };
  for (const who of ['otherBuyer', 'operator'] as const) {
    await expect(book(cluster, tokens[who], withDrawing), who).rejects.toThrow(/invalid_argument.*drawings/);
  }
  const own = await book(cluster, tokens.otherBuyer, { route: route('grinder') });
  const amendment = { requestId: id(), bookingId: own.id, order: order(withDrawing) };
  await expect(cluster.client(AmendmentService, tokens.otherBuyer).amendBooking(amendment)).rejects.toThrow(
    /invalid_argument.*drawings/,
  );
  expect((await http('otherBuyer', `/drawings/${own.id}/${drawing.sha256}`)).status).toBe(404);
});

async function expectPages(page: Page, paths: string[], shown: (page: Page) => Promise<void>) {
  for (const path of paths) {
    await test.step(path, async () => {
      await page.goto(cluster.url + path);
      await shown(page);
      await expect(page.locator('body')).not.toContainText(new RegExp(`${SECRET}|shaft\\.pdf|LATHE 3|渝北机器人`));
    });
  }
}

const isRefused = (page: Page) => expect(page.locator('main .ant-alert-error')).toBeVisible();
const isMissing = (page: Page) => expect(page.getByRole('heading', { name: 'Page not found' })).toBeVisible();
const OPERATOR_PAGES = ['/plan', '/insights', '/people', '/cluster'];

test("pages: a buyer reaches no other company's and no other role's", async ({ page }) => {
  await openAs(page, cluster, LOGINS.buyer, `/orders/${booking.id}`);
  await expect(page.getByRole('main')).toContainText(SECRET);
  await openAs(page, cluster, LOGINS.otherBuyer);
  await expectPages(page, ['/purchases'], () => expect(page.getByRole('main')).toContainText('PO-OWN'));
  await expectPages(page, [`/orders/${booking.id}`, `/sessions/${sessionId}`], isRefused);
  await expectPages(page, [`/jobs/${booking.id}`, ...OPERATOR_PAGES], isMissing);
});

test("pages: a member reaches no other company's and no other role's", async ({ page }) => {
  await openAs(page, cluster, LOGINS.member, `/jobs/${booking.id}`);
  await expect(page.getByRole('main')).toContainText(SECRET);
  await openAs(page, cluster, LOGINS.otherMember);
  await expectPages(page, ['/'], () => expect(page.getByRole('main')).toContainText('PO-OWN'));
  await expectPages(page, [`/jobs/${booking.id}`, `/orders/${booking.id}`], () =>
    expect(page.getByText('no such job')).toBeVisible(),
  );
  await expectPages(page, [`/sessions/${sessionId}`], isRefused);
  await expectPages(page, OPERATOR_PAGES, isMissing);
});

test('pages: an operator sees the order and its session, but cannot read the drawing', async ({ page }) => {
  await openAs(page, cluster, LOGINS.operator, `/sessions/${sessionId}`);
  await expect(page.getByRole('main')).toContainText('LATHE 3');
  await page.goto(`${cluster.url}/orders/${booking.id}`);
  await expect(page.getByRole('main')).toContainText('shaft.pdf');
  expect((await page.request.get(`${cluster.url}/drawings/${booking.id}/${drawing.sha256}`)).status()).toBe(404);
});

test('pages: without a session, every page asks to sign in', async ({ page }) => {
  const paths = [`/orders/${booking.id}`, `/jobs/${booking.id}`, '/plan'];
  await expectPages(page, paths, () => expect(page).toHaveURL(/\/sign-in\?next=/));
});
