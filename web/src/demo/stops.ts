/** Where the banner leads. The logins and bookings are those of deploy/demo/src/visitor.rs and shaft.rs. */

import type { Translate } from '../i18n';

export const PASSWORD = 'millpool-demo';

/** A page, and who opens it. `?demo=` starts a scene there. */
export interface Stop {
  login: 'operator' | 'buyer' | 'plant' | 'auditor';
  to: string;
  label(t: Translate): string;
}

export const FIRST_SCREEN: Stop = { login: 'operator', to: '/insights', label: (t) => t('Operator', '运营方') };

export const ROLES: Stop[] = [
  FIRST_SCREEN,
  { login: 'buyer', to: '/purchases/new', label: (t) => t('Buyer', '需求方') },
  { login: 'plant', to: '/work', label: (t) => t('Plant', '工厂') },
  { login: 'auditor', to: '/billing?tab=audit', label: (t) => t('Auditor', '审计') },
];

export const SCENES: Stop[] = [
  { login: 'buyer', to: '/purchases?demo=sample', label: (t) => t('Drop a sample model', '用示例模型询价') },
  { login: 'operator', to: '/plan?demo=breakdown', label: (t) => t('Break a machine', '模拟设备故障') },
  { login: 'operator', to: '/plan?demo=rush', label: (t) => t('Add a rush order', '插入急单') },
  { login: 'plant', to: '/planning?demo=catch-up', label: (t) => t('Catch up a late plant', '为延期工厂赶工') },
  { login: 'operator', to: '/plan?demo=failover', label: (t) => t('Kill the leader', '终止主节点') },
];

export const STORIES: Stop[] = [
  {
    login: 'buyer',
    to: '/orders/b000001',
    label: (t) => t('Follow a shaft through two plants', '查看传动轴跨厂加工全过程'),
  },
  { login: 'plant', to: '/jobs/b000002', label: (t) => t('Accept or decline a new job', '审核一项新任务') },
  { login: 'buyer', to: '/orders/b000003', label: (t) => t('Send the material for a flange', '为法兰订单寄送毛坯') },
  {
    login: 'buyer',
    to: '/hourly?class=five-axis&minutes=480',
    label: (t) => t('Hire the simulated machine', '按小时租用模拟机床'),
  },
  { login: 'operator', to: '/billing', label: (t) => t('Review this month’s settlement', '查看本月结算') },
];
