import { CheckSquareOutlined } from '@ant-design/icons';
import { useMatch } from 'react-router';
import { useFulfilmentRules } from '../api/policy';
import { usePerson } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';
import type { NavItem } from '../shell/area';
import { TODO_PAGE_SIZE, useTodos } from './api';

/** Puts the to-do list first. After the rules are turned off, it stays until it is empty. `warnings` count as lines. */
export function useNavWithTodos(others: NavItem[], warnings = 0): NavItem[] {
  const [enabled, rules] = [usePerson().role !== Role.AUDITOR, useFulfilmentRules()];
  // On the list's own page, the badge shares its query so that both agree.
  const isShown = useMatch('/todo');
  const {
    dueCount = 0,
    waitingCount = 0,
    unansweredEnquiries = [],
  } = useTodos(isShown ? TODO_PAGE_SIZE : 1, { enabled, everyMs: 10_000 }).data ?? {};
  const count = dueCount + unansweredEnquiries.length + warnings;
  if (!enabled || (!rules && count + waitingCount === 0)) return others;
  return [{ to: '/todo', label: (t) => t('To do', '待办'), icon: <CheckSquareOutlined />, count }, ...others];
}
