import { CheckSquareOutlined } from '@ant-design/icons';
import { useMatch } from 'react-router';
import { usePerson } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';
import type { NavItem } from '../shell/area';
import { TODO_PAGE_SIZE, useTodos } from './api';

/** Puts the to-do list first. `warnings` count as lines. */
export function useNavWithTodos(others: NavItem[], warnings = 0): NavItem[] {
  const enabled = usePerson().role !== Role.AUDITOR;
  // On the list's own page, the badge shares its query so that both agree.
  const isShown = useMatch('/todo');
  const { dueCount = 0, unansweredEnquiries = [] } =
    useTodos(isShown ? TODO_PAGE_SIZE : 1, { enabled, everyMs: 10_000 }).data ?? {};
  const count = dueCount + unansweredEnquiries.length + warnings;
  if (!enabled) return others;
  return [{ to: '/todo', label: (t) => t('To do', '待办'), icon: <CheckSquareOutlined />, count }, ...others];
}
