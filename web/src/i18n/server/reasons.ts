/** A sentence for every reason. They are in the main bundle, because they must work without a connection. */

import { Code } from '@connectrpc/connect';
import type { Problem } from '../../api/problem';
import type { Translate } from '..';

type Sentence = readonly [english: string, chinese: string];

const UNAVAILABLE: Sentence = [
  'The service is briefly unavailable. Try again in a moment.',
  '服务暂时不可用，请稍后重试。',
];
const PLAN_CHANGED: Sentence = ['The plan changed in the meantime. Try again.', '排产计划刚刚发生变化，请重试。'];
const UPDATES_INTERRUPTED: Sentence = [
  'Live updates were interrupted. Reload the page.',
  '实时更新已中断，请刷新页面。',
];

/** Reasons whose message adds nothing for a web user. */
export const FIXED: Record<string, Sentence> = {
  OFFLINE: ['The server cannot be reached. Check your connection and try again.', '无法连接服务器，请检查网络后重试。'],
  PROXY_BODY_LIMIT: [
    'This exceeds the upload limit of the proxy in front of Millpool. Ask the operator to raise it to 100 MB (client_max_body_size in nginx).',
    '上传内容超过了代理服务器的大小限制。请联系运营方将其提高到 100 MB（nginx 的 client_max_body_size）。',
  ],
  NOT_LEADER: UNAVAILABLE,
  NO_LEADER: UNAVAILABLE,
  STOPPING: UNAVAILABLE,
  WRONG_CLUSTER: ['This node is a drill copy or belongs to another cluster.', '该节点是演练副本，或属于另一个集群。'],
  OVERLOADED: ['The server is busy. Try again in a moment.', '服务器繁忙，请稍后重试。'],
  OUTCOME_UNKNOWN: [
    'The server did not confirm in time, so this may have succeeded. Check the result before you try again.',
    '服务器未能及时确认，操作可能已生效。请先查看结果，再决定是否重试。',
  ],
  UNAUTHENTICATED: [
    'You are not signed in, or your session has ended. Sign in again.',
    '尚未登录或登录已失效，请重新登录。',
  ],
  NOT_APPROVED: ['Your application is waiting for the operator’s approval.', '您的申请正在等待运营方审核。'],
  DISABLED: ['Your account is disabled. Contact the alliance’s operator.', '您的账号已停用，请联系联盟运营方。'],
  PROVIDER_FAILED: [
    'Single sign-on failed. Try again, or sign in with your password.',
    '单点登录失败，请重试或改用密码登录。',
  ],
  REVISION_MISMATCH: [
    'Someone else changed this in the meantime. Reload it and make your change again.',
    '该内容已被他人修改，请刷新后重新编辑。',
  ],
  REQUEST_ID_REUSED: [
    'This request was already submitted. Check the result, then submit it again if you need to.',
    '该请求此前已提交过。请先查看结果，如有需要再重新提交。',
  ],
  HOLD_EXPIRED: ['The hold has expired. Get a new quote and book again.', '预留已过期，请重新报价并下单。'],
  TOO_MANY_BOOKINGS: [
    'The alliance has reached its limit of open orders. Cancel orders that you do not need, or contact the operator.',
    '联盟的在途订单已达上限，请取消不需要的订单或联系运营方。',
  ],
  TOO_MUCH_REMEMBERED: [
    'You have submitted too many large changes recently. Try again in a few hours.',
    '近期提交的大批量变更过多，请几小时后再试。',
  ],
  PLAN_OUTDATED: PLAN_CHANGED,
  FROZEN_MOVED: PLAN_CHANGED,
  COMPACTED: UPDATES_INTERRUPTED,
  WATCHER_TOO_SLOW: UPDATES_INTERRUPTED,
  AGENT_ALREADY_CONNECTED: [
    'Another agent already serves this plant. Stop it first.',
    '该工厂已有采集代理在运行，请先将其停止。',
  ],
  EVENT_GAP: [
    'Some of the agent’s reports are missing. It will send them again.',
    '采集代理的上报不连续，代理将重新发送。',
  ],
  CLOCK_SKEW: [
    'The agent’s clock is wrong. Correct it, for example with NTP.',
    '采集代理的时钟不准，请校时（如启用 NTP）。',
  ],
  OUT_OF_ORDER: ['Messages arrived out of order. Try again.', '消息顺序有误，请重试。'],
};

/** For the other reasons, when the catalogue does not know the message. */
export const GENERAL: Record<string, Sentence> = {
  INVALID_FIELD: ['A value is not valid. Correct it and try again.', '填写的内容有误，请修改后重试。'],
  UNKNOWN_ID: ['It does not exist, or you may not see it.', '该记录不存在，或您无权查看。'],
  ALREADY_EXISTS: ['This ID is already in use. Choose another.', '该编号已被使用，请更换。'],
  NOT_ALLOWED: ['Your role does not allow this.', '您的角色无权执行此操作。'],
  NO_ELIGIBLE_MACHINE: ['No machine meets the requirements. Relax them.', '没有符合加工要求的设备，请放宽要求。'],
  NO_CAPACITY: [
    'Suitable machines have no free time. Order fewer pieces, or allow sub-lots.',
    '符合要求的设备没有空闲时段，请减少数量或允许拆分子批次。',
  ],
  PLACEMENT_CONFLICT: ['That time is no longer available. Get a new quote.', '该时段已不可用，请重新报价。'],
  PRICE_ABOVE_TERMS: ['The price is above your limit. Raise the limit.', '价格超出上限，请提高预算。'],
  LATER_THAN_TERMS: ['It cannot be completed by that date. Allow a later one.', '无法在要求的日期前完工，请放宽交期。'],
  PROMISE_WORSENED: [
    'This would break an existing promise. Get a new quote.',
    '此操作会影响已承诺的订单，请重新报价。',
  ],
  WRONG_STATUS: [
    'This is not possible in the current state. Reload the page.',
    '当前状态下不能执行此操作，请刷新页面。',
  ],
  WOULD_DISTURB: ['This change would displace booked work.', '此变更会影响已排产的订单。'],
  TOO_MANY_HOLDS: [
    'You have too many holds. Confirm or cancel one first.',
    '预留数量已达上限，请先确认或取消已有预留。',
  ],
  CREDIT_LIMIT: [
    'This order would exceed your credit limit. Pay your balance, or ask the operator to raise the limit.',
    '该订单将超出信用额度，请先付款，或联系运营方提高额度。',
  ],
  SIGN_IN_FAILED: ['Sign-in failed. Check your login and password.', '登录失败，请检查账号和密码。'],
  THROTTLED: ['Too many attempts. Try again later.', '尝试次数过多，请稍后再试。'],
  UPGRADING: ['The servers are being upgraded. Try again in a few minutes.', '服务器正在升级，请几分钟后重试。'],
  STORAGE_UNAVAILABLE: [
    'The drawing store is unavailable. Try again, or contact the operator.',
    '图纸存储暂时不可用，请重试或联系运营方。',
  ],
};

const FAILED: Sentence = [
  'Something went wrong. Try again; if it keeps happening, contact the operator.',
  '操作失败，请重试；如仍失败，请联系运营方。',
];

/** For a failure without a known reason. */
const BY_CODE: Partial<Record<Code, Sentence>> = {
  [Code.Canceled]: ['The request was cancelled. Try again.', '请求已取消，请重试。'],
  [Code.DeadlineExceeded]: FIXED.OUTCOME_UNKNOWN,
  [Code.InvalidArgument]: GENERAL.INVALID_FIELD,
  [Code.NotFound]: GENERAL.UNKNOWN_ID,
  [Code.PermissionDenied]: GENERAL.NOT_ALLOWED,
  [Code.ResourceExhausted]: FIXED.OVERLOADED,
  [Code.Unauthenticated]: FIXED.UNAUTHENTICATED,
  [Code.Unavailable]: UNAVAILABLE,
};

/** The sentence of a reason that needs no catalogue. */
export function fixedSentence({ reason }: Problem, t: Translate): string | undefined {
  const sentence = FIXED[reason];
  return sentence && t(...sentence);
}

/** The reason's general sentence, followed by the server's own words. */
export function fallback({ reason, code, message }: Problem, t: Translate): string {
  const sentence = t(...(GENERAL[reason] ?? BY_CODE[code] ?? FAILED));
  return message ? t(`${sentence} (${message})`, `${sentence}（${message}）`) : sentence;
}

/** Remedies for the reasons whose messages give none. */
const REMEDIES: Record<string, Sentence> = {
  PLACEMENT_CONFLICT: ['Get a new quote and try again.', '请重新报价后再试。'],
  PROMISE_WORSENED: ['Get a new quote and try again.', '请重新报价后再试。'],
  NO_ELIGIBLE_MACHINE: ['Change the requirement, or contact the operator.', '请调整加工要求，或联系运营方。'],
};

/** A translated message as a sentence, followed by its reason's remedy. */
export function withRemedy(text: string, { reason }: Problem, t: Translate): string {
  const [sentence, remedy] = [text + (/[.?。？]$/.test(text) ? '' : t('.', '。')), REMEDIES[reason]];
  return remedy ? `${sentence}${t(' ', '')}${t(...remedy)}` : sentence;
}
