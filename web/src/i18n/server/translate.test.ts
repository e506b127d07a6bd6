import { Code } from '@connectrpc/connect';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import type { Problem } from '../../api/problem';
import { setClock } from '../../lib/clock';
import { translators } from '..';
import { loadCatalogue, serverTextFor } from '.';

/** 15 January 2027, 16:00 in Shanghai. */
const NOW = 1_800_000_000;
const [zh, en] = [serverTextFor(translators.zh, 'Asia/Shanghai'), serverTextFor(translators.en, 'Asia/Shanghai')];

function problem(reason: string, message: string, code = Code.FailedPrecondition): Problem {
  return { code, reason, message, field: '', value: '', accepted: '', metadata: {} };
}

/** Dates are punctuated differently by each version of ICU. */
const plain = (text: string): string =>
  text.replace(/Fri,? 15 Jan|1月15日 ?周五/g, 'FRI').replace(/Sat,? 16 Jan|1月16日 ?周六/g, 'SAT');

beforeAll(async () => {
  setClock(NOW * 1000, 1);
  await loadCatalogue();
});

describe('problem', () => {
  test.each([
    [
      'INVALID_FIELD',
      'order.route[0].setup_s is "3000000"; accepted: 0 to 2592000',
      '工序 1 的调机时间应在 0 秒 至 30 天 之间（当前为 34 天 17 小时）。',
      'The setup time of operation 1 must be between 0 s and 30 d (it is 34 d 17 h).',
    ],
    [
      'INVALID_FIELD',
      'machine.mass_max_g is "0"; accepted: 1 to 1000000000',
      '最大承重应在 0.001 kg 至 1,000,000 kg 之间（当前为 0 kg）。',
      'The maximum load must be between 0.001 kg and 1,000,000 kg (it is 0 kg).',
    ],
    [
      'INVALID_FIELD',
      'file (bytes) is "104857601"; accepted: at most 104857600 (100 MB); split the drawing, or export it with less detail',
      '文件超过 100 MB 的上限，请拆分图纸或降低导出精度。',
      'The file is larger than 100 MB; split the drawing, or export it with less detail.',
    ],
    [
      'CREDIT_LIMIT',
      'balance and open bookings (fen) is "123450"; accepted: at most 100000, the credit limit; make a payment, or ask the operator to raise it',
      '欠款与未完工订单合计将达 ¥1,234.50，超出信用额度 ¥1,000.00。请先付款，或联系运营方提高额度。',
      'The balance and open orders would come to ¥1,234.50, above the credit limit of ¥1,000.00. Make a payment, or ask the operator to raise the limit.',
    ],
    [
      'WRONG_STATUS',
      'month is "2027-02"; accepted: the oldest open month; close 2027-01 first',
      '请按顺序结账，先结 2027-01。',
      'Months are closed in order; close 2027-01 first.',
    ],
    [
      'PRICE_ABOVE_TERMS',
      'order.budget_fen is "10000"; accepted: at least 123450, the lowest price on the live plan',
      '当前最低价为 ¥1,234.50，超出 ¥100.00 的上限，请提高预算。',
      'The lowest price is ¥1,234.50, above your limit of ¥100.00; raise the limit.',
    ],
    [
      'LATER_THAN_TERMS',
      `order.deadline_s is "${NOW}"; accepted: at least ${NOW + 86_400}, the soonest completion on the live plan. ` +
        'Splitting it into 3 sub-lots would meet the due date, for 4200.05 CNY: allow that with --machines-max 3 (order.machines_max).',
      '无法在 FRI 16:00 前完工，按当前排产最早 SAT 16:00 完工，请放宽交期。拆分为 3 个子批次后可按期完工，价格为 ¥4,200.05。如可接受，请允许拆分为 3 个子批次。',
      'It cannot be completed by FRI 16:00; the soonest completion is SAT 16:00, so allow a later date. Splitting it into 3 sub-lots would meet the due date, for ¥4,200.05. To get that, allow 3 sub-lots.',
    ],
    [
      'NO_CAPACITY',
      'operation 1 (lathe) takes 5 h 0 min and may not pause, and the longest open window is 4 h 0 min; let it pause between pieces (pause=pieces). ' +
        `No free time fits between ${NOW} and ${NOW + 86_400}, when the last offer ends; 2 plants are offline, and get no new work until they are back`,
      '工序 2（车床）需要 5 小时且不允许暂停，而最长的共享时段只有 4 小时；请允许该工序在两件之间暂停。从 FRI 16:00 到最后一个共享时段结束（SAT 16:00），没有合适的空闲时间；另有 2 家工厂离线，恢复前不接新订单。',
      'Operation 2 (lathe) takes 5 h and may not pause, and the longest open period is 4 h; let it pause between pieces. No free time fits between FRI 16:00 and SAT 16:00, when the last offer ends; 2 plants are offline, and get no new work until they are back.',
    ],
    [
      'NO_ELIGIBLE_MACHINE',
      'operation 0 (mill): no machine meets material, nor tolerance_um; did you mean "steel"?',
      '工序 1（铣床）：没有设备满足材料、公差要求。您要找的是不是 “steel”？请调整加工要求，或联系运营方。',
      'Operation 1 (mill): no machine meets the requirement for material or tolerance. Did you mean “steel”? Change the requirement, or contact the operator.',
    ],
    [
      'WRONG_STATUS',
      'booking_id is "b000007"; accepted: a held or confirmed booking with no work in progress; this one is Completed',
      '无法取消：该订单已完成。',
      'This order cannot be cancelled: it is completed.',
    ],
    [
      'WRONG_STATUS',
      `s000002 ended at ${NOW}: closed by Member alder`,
      '会话 s000002 已于 FRI 16:00 结束：由成员企业 alder 结束。',
      'Session s000002 ended on FRI 16:00: closed by member alder.',
    ],
    [
      'WRONG_STATUS',
      'a machine import needs storage format 16, and the cluster writes 15; finish upgrading every coordinator and remove any --format-max setting',
      '集群升级尚未完成（当前存储格式 15，需要 16），暂不支持此功能，请联系运营方完成升级。',
      'This needs storage format 16, and the cluster still uses 15; ask the operator to finish the upgrade.',
    ],
    [
      'ALREADY_EXISTS',
      'machine.id is "a\\"{0}"; accepted: a new id, or expected_revision to replace the existing one',
      '设备编号“a"{0}”已被使用，请更换。',
      'The machine ID “a"{0}” is already in use; choose another.',
    ],
    [
      'THROTTLED',
      'too many attempts; try again in 120 s',
      '尝试次数过多，请 2 分钟后再试。',
      'Too many attempts; try again in 2 min.',
    ],
    [
      'OFFLINE',
      'Failed to fetch',
      '无法连接服务器，请检查网络后重试。',
      'The server cannot be reached. Check your connection and try again.',
    ],
    [
      'WOULD_DISTURB',
      'a new refusal',
      '此变更会影响已排产的订单。（a new refusal）',
      'This change would displace booked work. (a new refusal)',
    ],
  ])('%s: %s', (reason, message, chinese, english) => {
    expect([zh, en].map((server) => plain(server.problem(problem(reason, message))))).toEqual([chinese, english]);
  });

  test('at its field, it names neither the field nor the value', () => {
    const refusal = problem('INVALID_FIELD', 'order.quantity is "0"; accepted: 1 to 1000000');
    expect(zh.problem(refusal, { atField: true })).toBe('应在 1 至 1,000,000 之间。');
    expect(en.problem(refusal, { atField: true })).toBe('Must be between 1 and 1,000,000.');
  });

  test('times are in the given zone', () => {
    const refusal = problem('INVALID_FIELD', `windows.end_s is "5"; accepted: a window that ends after ${NOW}`);
    expect(plain(en.problem(refusal, { zone: 'UTC' }))).toContain('FRI 08:00');
  });

  test('without a reason, the status code decides', () => {
    expect(zh.problem(problem('', '', Code.PermissionDenied))).toBe('您的角色无权执行此操作。');
    expect(zh.problem(problem('', 'boom', Code.Internal))).toBe('操作失败，请重试；如仍失败，请联系运营方。（boom）');
  });
});

describe('text', () => {
  test.each([
    [
      'Operation 0 fits no open window in one go, so it pauses between pieces at breaks.',
      '工序 1 无法在一个共享时段内完成，休息时间将在两件之间暂停。',
      'Operation 1 fits no open window in one go, so it pauses between pieces at breaks.',
    ],
    [
      'operation 2 was displaced: OfferWithdrawn, the plant blocked this time',
      '工序 3 因共享时段撤回需重新排产：工厂占用了该时段',
      'Operation 3 was displaced by withdrawn machine time: the plant blocked this time',
    ],
    [
      'operation 0 was displaced: Breakdown, 主轴异响, bearing 6204',
      '工序 1 因设备故障需重新排产：主轴异响, bearing 6204',
      'Operation 1 was displaced by a breakdown: 主轴异响, bearing 6204',
    ],
    ['tolerance_um of operation 1', '工序 2 的公差', 'Tolerance of operation 2'],
    ['mass_g', '重量', 'Mass'],
    ['at most 20', '至多 20', 'At most 20'],
    [
      "'线割' cannot be used; expected a machine class of the catalogue; did you mean 线切割 or 激光切割?",
      '“线割”无法使用，请填写目录中的设备类型。您要找的是不是 线切割 或 激光切割？',
      "'线割' cannot be used; expected a machine class of the catalogue. Did you mean 线切割 or 激光切割?",
    ],
    [
      "a column is missing; add 'due' (交期), or rename one of F 'Date wanted'",
      "缺少必填列，请添加“交期”，或重命名以下列之一：F 'Date wanted'",
      "A column is missing; add 'due', or rename one of F 'Date wanted'",
    ],
    [
      "default shifts: those of the plant's calendar ('millpool import calendar') (rows 2, 3 and 4 more)",
      '未填班次：按工厂日历的班次共享（第 2, 3 行及另外 4 行）',
      'Default shifts: those of the plant’s calendar (rows 2, 3 and 4 more)',
    ],
    [
      'machine.axes is "12"; accepted: 2 to 9',
      '轴数应在 2 至 9 之间（当前为 12）',
      'The number of axes must be between 2 and 9 (it is 12)',
    ],
    [
      'interlock "door" is not satisfied: open',
      '联锁“防护门”不满足：未关闭',
      'The interlock “door” is not satisfied: open',
    ],
    [
      "the session was closed; the machine's response: no such job; invalid request (return status 4294967298)",
      '会话已结束；设备的回应：没有该作业；请求无效（返回状态 4294967298）',
      "The session was closed; the machine's response: no such job; invalid request (return status 4294967298)",
    ],
    [
      'execution is "WARMUP", which is not mapped to a known value',
      '信号 execution 的值“WARMUP”没有对应的映射',
      'Execution is “WARMUP”, which is not mapped to a known value',
    ],
  ])('%s', (text, chinese, english) => {
    expect([zh.text(text), en.text(text)]).toEqual([chinese, english]);
  });

  test('an interlock’s name decides what it saw', () => {
    expect([zh.text('open', 'door'), zh.text('open', 'job'), zh.text('idle', 'mode')]).toEqual([
      '未关闭',
      '等待启动许可',
      '空闲',
    ]);
  });

  test.each([
    '',
    '刀具崩刃',
    'tool broke. operation 0 stopped',
    'spindle: fault',
    'at most two',
    'constructor',
    '. '.repeat(100),
  ])('what a user typed stays as it is: %#', (typed) =>
    expect([zh.text(typed), en.text(typed)]).toEqual([typed, typed]),
  );
});

test.each([
  'person.login is "li"; accepted: a login that is not in use',
  'person.company_id is "bo"; accepted: a new id, or no company_name to add the person to the company that has this one',
  'company_id is "bo"; accepted: a new id, or join_existing to add the person to that company',
  'machine.id is "m1"; accepted: each id in one row',
  'machine.id is "m1"; accepted: another id: a machine of another plant has this one, and p-m1 is taken too or longer than 40 characters',
  'plant.id is "p"; accepted: a new id, or expected_revision to replace the existing one',
  'offer.id is "o"; accepted: an id that no offer has',
  "default shifts: those of the plant's calendar ('millpool import calendar') (rows 2, 3, 4, 5, 6 and 7 more)",
  "an import does not stop lending a machine; use 'millpool offers withdraw' (row 2)",
  "no row with known column names was found; 'millpool template machines FILE' writes an example",
])('no field path or command is shown for: %s', (message) => {
  for (const server of [en, zh]) {
    const shown = server.text(message) + server.problem(problem('ALREADY_EXISTS', message));
    expect(shown).not.toMatch(/[a-z][._][a-z]|millpool/);
  }
});

test('before the catalogue has loaded, the server’s words are not shown', async () => {
  vi.resetModules();
  const fresh = await import('.');
  const server = fresh.serverTextFor(translators.zh);
  const refusal = problem('SIGN_IN_FAILED', 'the current password is wrong');
  expect(server.problem(refusal)).toBe('登录失败，请检查账号和密码。');
  expect(server.text('default setup time: 0')).toBe('…');
  await fresh.loadCatalogue();
  expect(server.problem(refusal)).toBe('当前密码错误。');
});
