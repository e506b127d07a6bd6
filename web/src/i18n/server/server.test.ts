import { readdirSync, readFileSync } from 'node:fs';
import { fromJson } from '@bufbuild/protobuf';
import { Code } from '@connectrpc/connect';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { errorOf } from '../../api/http';
import { isTransient, isUnconfirmed, problemOf } from '../../api/problem';
import { TypedMessageSchema } from '../../gen/millpool/v1/message_pb';
import { setClock } from '../../lib/clock';
import { translators } from '..';
import { loadCatalogue, serverTextFor } from '.';
import english from './en';
import { FIXED, GENERAL } from './reasons';
import chinese from './zh';

const ROOT = `${import.meta.dirname}/../../../..`;

/** 15 January 2027, 16:00 in Shanghai. */
const NOW = 1_800_000_000;
const [zh, en] = [serverTextFor(translators.zh, 'Asia/Shanghai'), serverTextFor(translators.en, 'Asia/Shanghai')];

/** A refusal as it arrives over HTTP. */
function problem(reason: string, id: string, args = {}) {
  const debug = { reason, metadata: { message_id: id, message_args: JSON.stringify(args) } };
  const details = [{ type: 'google.rpc.ErrorInfo', value: '', debug }];
  return problemOf(errorOf(400, JSON.stringify({ code: 'invalid_argument', message: 'English', details })));
}

const refused = (id: string, field_path: string, field_value: string, args = {}) =>
  problem('INVALID_FIELD', id, { field_path, field_value, ...args });

/** Dates are punctuated differently by each version of ICU. */
const plain = (text: string): string =>
  text.replace(/Fri,? 15 Jan|1月15日 ?周五/g, 'FRI').replace(/Sat,? 16 Jan|1月16日 ?周六/g, 'SAT');

beforeAll(async () => {
  setClock(NOW * 1000, 1);
  await Promise.all([loadCatalogue('en'), loadCatalogue('zh')]);
});
afterAll(() => setClock(Date.now(), 1));

test.each([
  ['en', english],
  ['zh-CN', chinese],
])('every entry of the catalogue %s can be rendered', (language, catalogue) => {
  const folder = `${ROOT}/support/locales/${language}`;
  const source = readdirSync(folder)
    .map((file) => readFileSync(`${folder}/${file}`, 'utf8'))
    .join('\n');
  const args = Object.fromEntries([...source.matchAll(/\$(\w+)/g)].map(([, name]) => [name, 1]));
  const ids = source.match(/^[\w-]+(?= =)/gm);
  expect(ids.length).toBeGreaterThan(500);
  expect(ids.filter((id) => catalogue('UTC').text({ id, args }) === undefined)).toEqual([]);
});

test('every reason of the API has a sentence', () => {
  const declared = readFileSync(`${ROOT}/proto/proto/millpool/v1/common.proto`, 'utf8').matchAll(
    /REASON_(\w+) = [1-9]/g,
  );
  const reasons = [...[...declared].map((found) => found[1]), 'OFFLINE', 'PROVIDER_FAILED', 'PROXY_BODY_LIMIT'];
  expect([...Object.keys(FIXED), ...Object.keys(GENERAL)].sort()).toEqual(reasons.sort());
});

test.each(['en', 'zh-CN'])('the catalogue %s gives no advice that needs the command line', (language) => {
  const folder = `${ROOT}/support/locales/${language}`;
  const lines = readdirSync(folder).flatMap((file) => readFileSync(`${folder}/${file}`, 'utf8').split('\n'));
  const advice = /= .*(--machines-max|pause=|'millpool |expected_revision|revoke-start)/;
  const isForCli = /^(\w+-)?cli-/;
  expect(lines.filter((line) => advice.test(line) && !isForCli.test(line))).toEqual([]);
});

describe('problem', () => {
  test.each([
    [
      refused('accepted-range', 'order.route[0].setup_s', '3000000', { low: 0, high: 2_592_000 }),
      '工序 1 的调机时间应在 0 秒 至 30 天 之间（当前为 34 天 17 小时）。',
      'The setup time of operation 1 must be between 0 s and 30 d (it is 34 d 17 h).',
    ],
    [
      refused('accepted-range', 'machine.mass_max_g', '0', { low: 1, high: 1e9 }),
      '最大承重应在 0.001 kg 至 1,000,000 kg 之间（当前为 0 kg）。',
      'The maximum load must be between 0.001 kg and 1,000,000 kg (it is 0 kg).',
    ],
    [
      refused('accepted-credit-limit', 'balance and open bookings (fen)', '123450', { limit: 100_000 }),
      '欠款与未完工订单合计将达 ¥1,234.50，超出信用额度 ¥1,000.00。请先付款，或联系运营方提高额度。',
      'The balance and open orders would come to ¥1,234.50, above the credit limit of ¥1,000.00. Make a payment, or ask the operator to raise the limit.',
    ],
    [
      refused('accepted-cancellable-booking', 'booking_id', 'b000007', {
        standing: { id: 'booking-status', args: { status: 'Completed' } },
      }),
      '无法取消：该订单已完成。',
      'This order cannot be cancelled: it is completed.',
    ],
    [
      problem('WRONG_STATUS', 'session-ended', {
        id: 's000002',
        at: NOW,
        because: { id: 'session-closed', args: { role: 'Member', id: 'alder' } },
      }),
      '会话 s000002 已于 FRI 16:00 结束：由成员企业 alder 结束。',
      'Session s000002 ended on FRI 16:00: closed by member alder.',
    ],
    [
      refused('accepted-new-id', 'machine.id', 'a"{ $label }'),
      '设备编号“a"{ $label }”已被使用，请更换。',
      'The machine ID “a"{ $label }” is already in use; choose another.',
    ],
    [
      problem('WRONG_STATUS', 'session-ended', {
        id: 's000002',
        at: NOW,
        because: { id: 'verbatim', args: { text: 'the alliance was restored' } },
      }),
      '会话 s000002 已于 FRI 16:00 结束：the alliance was restored。',
      'Session s000002 ended on FRI 16:00: the alliance was restored.',
    ],
    [
      problem('OFFLINE', ''),
      '无法连接服务器，请检查网络后重试。',
      'The server cannot be reached. Check your connection and try again.',
    ],
    [
      problem('WOULD_DISTURB', 'from-a-later-release'),
      '此变更会影响已排产的订单。（English）',
      'This change would displace booked work. (English)',
    ],
    [
      problem('WOULD_DISTURB', 'accepted-future-window'),
      '此变更会影响已排产的订单。（English）',
      'This change would displace booked work. (English)',
    ],
  ])('in both languages: %#', (refusal, chinese, english) => {
    expect([zh, en].map((server) => plain(server.problem(refusal)))).toEqual([chinese, english]);
  });

  test('at its field, it names neither the field nor the value', () => {
    const refusal = refused('accepted-range', 'order.quantity', '0', { low: 1, high: 1e6 });
    expect(zh.problem(refusal, { atField: true })).toBe('应在 1 至 1,000,000 之间。');
    expect(en.problem(refusal, { atField: true })).toBe('Must be between 1 and 1,000,000.');
  });

  test('times are in the given zone', () => {
    const refusal = refused('accepted-future-window', 'windows.end_s', '5', { now: NOW });
    expect(plain(en.problem(refusal, { zone: 'UTC' }))).toContain('FRI 08:00');
  });

  test('an upgrade is named as the cause, and the request may be repeated', () => {
    const refusal = problem('UPGRADING', 'cluster-upgrading');

    expect([isTransient(refusal), isUnconfirmed(refusal)]).toEqual([true, false]);
    expect(zh.problem(refusal)).toMatch(/升级/);
    expect(zh.problem(refusal)).not.toContain('English');
    expect(en.problem(refusal)).toMatch(/upgrad/);
  });

  test('without a reason, the status code decides', () => {
    expect(zh.problem({ code: Code.PermissionDenied })).toBe('您的角色无权执行此操作。');
    expect(zh.problem({ code: Code.Internal, message: 'boom' })).toBe(
      '操作失败，请重试；如仍失败，请联系运营方。（boom）',
    );
  });
});

test('a typed text takes lists, numbers and messages, whatever its English says', () => {
  const args = [
    { name: 'first', list: { items: [{ number: '9007199254740993' }, { text: '007' }] } },
    { name: 'second', message: { id: 'unit-digits', args: [{ name: 'n', number: '2027' }] } },
  ];
  expect(zh.text('emergency stop', fromJson(TypedMessageSchema, { id: 'either', args }))).toBe(
    '9007199254740993、007或2027',
  );
  expect(zh.text('new', fromJson(TypedMessageSchema, { id: 'from-a-later-release' }))).toBe('new');
});

test.each(['', '刀具崩刃', 'the plant blocked this time'])('a text without an id stays as it is: %#', (text) => {
  expect([zh.text(text), en.text(text)]).toEqual([text, text]);
});

test('before the catalogue has loaded, the server’s words are not shown', async () => {
  vi.resetModules();
  const fresh = await import('.');
  const server = fresh.serverTextFor(translators.zh);
  const refusal = problem('SIGN_IN_FAILED', 'token-session-ended');
  expect(server.problem(refusal)).toBe('登录失败，请检查账号和密码。');
  expect(server.text('2027', fromJson(TypedMessageSchema, { id: 'unit-digits' }))).toBe('…');
  await fresh.loadCatalogue('zh');
  expect(server.problem(refusal)).toBe('登录已失效，请重新登录。');
});
