import { Role } from '../gen/millpool/v1/admin_pb';
import type { Translate } from '../i18n';

export function roleName(role: Role, t: Translate): string {
  const names: Partial<Record<Role, string>> = {
    [Role.BUYER]: t('Buyer', '需求方'),
    [Role.MEMBER]: t('Member', '成员企业'),
    [Role.OPERATOR]: t('Operator', '运营方'),
    [Role.AUDITOR]: t('Auditor', '审计员'),
  };
  return names[role] ?? '';
}
