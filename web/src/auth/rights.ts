import { Role } from '../gen/millpool/v1/admin_pb';
import { Duty, type Person, type Rights } from '../gen/millpool/v1/people_pb';
import type { Translate } from '../i18n';
import { usePerson } from './session';

/** Whether a person has one of these duties. An administrator, an operator and an auditor have all. */
export function may({ rights }: Person, duties: Duty[]): boolean {
  return !rights || rights.duties.some((duty) => duty === Duty.ADMINISTRATOR || duties.includes(duty));
}

/** What a page offers. The server enforces the same. */
export function useMay(...duties: Duty[]): boolean {
  return may(usePerson(), duties);
}

/** The shop floor is not shown amounts. */
export function useSeesMoney(): boolean {
  return useMay(Duty.PLANNER, Duty.FINANCE);
}

/** The only plant that the person works for; empty for the whole company. */
export function usePlantLimit(): string {
  return usePerson().rights?.plantId ?? '';
}

export function useMayEditCompany(): boolean {
  const person = usePerson();
  return may(person, [Duty.PLANNER]) && !person.rights?.plantId && person.role !== Role.AUDITOR;
}

export function dutyName(duty: Duty, role: Role, t: Translate): string {
  return {
    [Duty.UNSPECIFIED]: '',
    [Duty.ADMINISTRATOR]: t('Administrator', '管理员'),
    [Duty.PLANNER]: role === Role.BUYER ? t('Purchaser', '采购员') : t('Planner', '计划员'),
    [Duty.SHOP_FLOOR]: t('Shop floor', '车间'),
    [Duty.FINANCE]: t('Finance', '财务'),
  }[duty];
}

/** Empty outside buyers and members. */
export function rightsText(rights: Rights | undefined, role: Role, t: Translate): string {
  if (!rights || (role !== Role.BUYER && role !== Role.MEMBER)) return '';
  return rights.duties.map((duty) => dutyName(duty, role, t)).join(t(', ', '、'));
}
