import { EllipsisOutlined } from '@ant-design/icons';
import { Button, Dropdown, type MenuProps } from 'antd';
import type { ReactNode } from 'react';
import { useT } from '../i18n';

/** A button that opens a menu of further actions. Load it lazily, because the menu is large. */
export default function MoreMenu({ items }: Pick<MenuProps, 'items'>): ReactNode {
  const t = useT();
  return (
    <Dropdown
      menu={{ items, className: 'more-menu' }}
      trigger={['click']}
      placement="bottomRight"
      autoFocus
      destroyOnHidden
    >
      <Button
        className="more-button"
        icon={<EllipsisOutlined aria-hidden />}
        aria-label={t('More actions', '更多操作')}
        aria-haspopup="menu"
      />
    </Dropdown>
  );
}
