/** The words for the audit log's changes. A key of a later release is shown as it is. */

import { stepOf } from '../../fulfilment/steps';
import { Action } from '../../gen/millpool/v1/fulfilment_pb';
import type { Translate } from '../../i18n';

type Words = Record<string, [english: string, chinese: string]>;

const KINDS: Words = {
  plant: ['Plant', '工厂'],
  machine: ['Machine', '设备'],
  offer: ['Offer', '共享时段'],
  calendar: ['Calendar', '工作日历'],
  hourly: ['Hourly booking', '按小时预订'],
  company: ['Company', '企业'],
  settings: ['Company settings', '企业设置'],
  'billing-profile': ['Bank details', '开户信息'],
  'material-price': ['Material price', '材料价格'],
  'step-price': ['Outside step price', '外协价格'],
  'delivery-price': ['Delivery price', '送货价格'],
  'vat-rate': ['VAT rate', '开票税率'],
  link: ['Company link', '企业关联'],
  restriction: ['Restriction', '企业限制状态'],
  person: ['Person', '人员'],
  access: ['Access', '权限与登录设置'],
  token: ['Token', '令牌'],
  'join-token': ['Join token', '接入令牌'],
};

const VERBS: Words = {
  added: ['added', '新增'],
  changed: ['changed', '修改'],
  removed: ['removed', '移除'],
};

const STEPS: Words = {
  'cancel-booking': ['Order cancelled', '取消订单'],
  'amend-booking': ['Order amended', '修改订单'],
  'accept-short': ['Short delivery accepted', '接受短交'],
  'open-session': ['Remote session opened', '开始远程操作'],
  'close-session': ['Remote session closed', '结束远程操作'],
  'open-drawing': ['Drawing opened', '查看图纸'],
  'block-time': ['Time blocked', '占用时段'],
  'unblock-time': ['Time released', '释放时段'],
  'book-slot': ['Hours booked', '按小时预订'],
  'extend-slot': ['Slot extended', '延长时段'],
  'save-part': ['Part saved', '保存零件'],
  'remove-part': ['Part removed', '删除零件'],
  'open-enquiry': ['Plants asked for times', '向工厂询工时'],
  'answer-enquiry': ['Times given', '答复工时'],
  'decline-enquiry': ['Enquiry declined', '谢绝询价'],
  'close-enquiry': ['Enquiry closed', '结束询价'],
  'report-start': ['Start reported', '开工报工'],
  'report-progress': ['Progress reported', '进度报工'],
  'report-pause': ['Pause reported', '暂停报工'],
  'report-finish': ['Finish reported', '完工报工'],
  'report-scrap': ['Scrap reported', '报废报工'],
  'report-down': ['Breakdown reported', '上报停机'],
  'report-state': ['Machine state reported', '上报设备状态'],
  'close-month': ['Close of month', '执行结账'],
  'open-dispute': ['Dispute opened', '提出异议'],
  'answer-dispute': ['Dispute answered', '答复异议'],
  'resolve-dispute': ['Ruling', '裁定异议'],
  'reverse-ruling': ['Ruling taken back', '撤销裁定'],
  'rotate-signing-key': ['Signing key replaced', '更换签名密钥'],
  'put-catalogue': ['Catalogue changed', '修改目录'],
  'put-import-mapping': ['Import mapping saved', '保存导入映射'],
};

const FIELDS: Words = {
  name: ['Name', '名称'],
  member: ['Member', '成员企业'],
  time_zone: ['Time zone', '时区'],
  position_m: ['Position (m)', '位置（米）'],
  grid_region: ['Grid region', '电网区域'],
  rate_fen_per_hour: ['Rate per hour', '每小时单价'],
  setup_rate_fen_per_hour: ['Setup rate', '调机单价'],
  plant: ['Plant', '工厂'],
  class: ['Class', '设备类型'],
  axes: ['Axes', '轴数'],
  envelope_mm: ['Envelope (mm)', '加工范围（毫米）'],
  mass_max_g: ['Largest mass (g)', '最大承重（克）'],
  tolerance_um: ['Tolerance (µm)', '精度（微米）'],
  materials: ['Materials', '可加工材料'],
  certificates: ['Certificates', '资质'],
  setup_families: ['Setup families', '换型族'],
  changeovers: ['Changeovers', '换型时间'],
  speed_permille: ['Speed (‰)', '相对速度（‰）'],
  power_w: ['Power (W)', '功率（瓦）'],
  note: ['Note', '备注'],
  enabled: ['Enabled', '启用'],
  allows_remote: ['Remote operation', '远程操作'],
  machine: ['Machine', '设备'],
  shifts: ['Shifts (weekdays, hours)', '班次（星期、时间）'],
  standing: ['Standing', '长期有效'],
  ends_at: ['Ends', '截止'],
  windows: ['Times', '时段'],
  notice_s: ['Notice (s)', '提前通知（秒）'],
  withdrawn: ['Withdrawn', '已撤回'],
  holidays: ['Holidays', '节假日'],
  workdays: ['Make-up workdays', '调休工作日'],
  role: ['Role', '身份'],
  company: ['Company', '企业'],
  disabled: ['Disabled', '停用'],
  password: ['Password', '密码'],
  invitation: ['Invitation', '邀请链接'],
  email: ['Email', '邮箱'],
  duties: ['Roles', '岗位'],
  totp: ['Two-step sign-in', '两步验证'],
  recovery_codes: ['Recovery codes', '恢复码'],
  token: ['Token', '令牌'],
  expires_at: ['Expires', '有效期至'],
  revoked: ['Revoked', '已吊销'],
  used: ['Used', '已使用'],
  address: ['Address', '地址'],
  sites: ['Contacts and review rules', '联系人与接单规则'],
  excluded_members: ['Excluded companies', '排除的企业'],
  allowed_members: ['Allowed companies', '指定的企业'],
  channels: ['Notifications', '通知渠道'],
  tax_number: ['Tax number', '纳税人识别号'],
  bank_name: ['Bank', '开户银行'],
  bank_account: ['Account number', '银行账号'],
  payment_days: ['Days to pay', '付款天数'],
  vat_bp: ['VAT rate', '开票税率'],
  month: ['From month', '起始账期'],
  extra_s: ['Extra time', '延长时长'],
  per_kg_fen: ['Per kg', '每公斤单价'],
  per_piece_fen: ['Per piece', '每件单价'],
  minimum_fen: ['Minimum', '最低收费'],
  lead_days: ['Lead time in days', '所需天数'],
  credit_fen: ['Credit', '调整金额'],
  amount_fen: ['Amount', '金额'],
  reason: ['Reason', '原因'],
  answer: ['Answer', '答复'],
  unanswered: ['Without the member’s answer', '成员企业未答复'],
  status: ['Status', '状态'],
  pieces: ['Pieces', '件数'],
  booking: ['Order', '订单'],
};

const VALUES: Words = {
  yes: ['yes', '是'],
  '(old)': ['(old)', '（原值）'],
  '(new)': ['(new)', '（新值）'],
  administrator: ['administrator', '管理员'],
  planner: ['planner or purchaser', '计划或采购'],
  'shop-floor': ['shop floor', '车间'],
  finance: ['finance', '财务'],
  buyer: ['buyer', '需求方'],
  member: ['member', '成员企业'],
  agent: ['agent', '采集代理'],
  operator: ['operator', '运营方'],
  auditor: ['auditor', '审计员'],
  active: ['active', '正常'],
  suspended: ['suspended', '已暂停'],
  leaving: ['leaving', '退出中'],
  left: ['left', '已退出'],
};

function word(words: Words, key: string, t: Translate): string | undefined {
  return Object.hasOwn(words, key) ? t(...words[key]!) : undefined;
}

export function actionName(action: string, t: Translate): string {
  const at = action.lastIndexOf('-');
  const [kind, verb] = [word(KINDS, action.slice(0, at), t), word(VERBS, action.slice(at + 1), t)];
  if (kind && verb) return t(`${kind} ${verb}`, verb + kind);
  const step = Action[action.toUpperCase().replaceAll('-', '_') as keyof typeof Action];
  return word(STEPS, action, t) ?? stepOf(step, t)?.label ?? action;
}

export function fieldName(name: string, t: Translate): string {
  return word(FIELDS, name, t) ?? name;
}

export function valueName(name: string, value: string, t: Translate): string {
  const isKeyword = ['role', 'duties', 'status'].includes(name) || ['yes', '(old)', '(new)'].includes(value);
  return isKeyword
    ? value
        .split(', ')
        .map((key) => word(VALUES, key, t) ?? key)
        .join(t(', ', '、'))
    : value;
}
