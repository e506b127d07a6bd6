import { CommentOutlined } from '@ant-design/icons';
import { Duty } from '../gen/millpool/v1/people_pb';
import type { NavItem } from '../shell/area';

export const ENQUIRIES: NavItem = {
  to: '/enquiries',
  label: (t) => t('Enquiries', '询价'),
  icon: <CommentOutlined />,
  duties: [Duty.PLANNER],
};
