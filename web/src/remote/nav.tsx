import { DesktopOutlined } from '@ant-design/icons';
import { useQuery } from '@tanstack/react-query';
import { Duty } from '../gen/millpool/v1/people_pb';
import type { NavItem } from '../shell/area';
import { remoteService } from './api';

/** The list of remote sessions is in the menu once the company has had one. */
export function useRemoteNav(): NavItem {
  const { data: hasSessions } = useQuery({
    queryKey: ['has-remote-sessions'],
    queryFn: async () => (await remoteService.listSessions({ page: { size: 1 } })).sessions.length > 0,
    refetchInterval: ({ state }) => !state.data && 60_000,
  });
  return {
    to: '/sessions',
    label: (t) => t('Remote', '远程操作'),
    icon: <DesktopOutlined />,
    duties: [Duty.PLANNER, Duty.SHOP_FLOOR],
    hidden: !hasSessions,
  };
}
