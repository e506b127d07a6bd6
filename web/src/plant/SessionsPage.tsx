import type { ReactNode } from 'react';
import { useT } from '../i18n';
import SessionList from '../remote/SessionList';
import { Page } from '../ui/Page';

export default function SessionsPage(): ReactNode {
  const t = useT();
  return (
    <Page
      title={t('Remote operation', '远程操作')}
      hint={t('A buyer can start a machine only with your consent.', '未经本厂同意，需求方无法启动设备。')}
    >
      <div className="panel">
        <SessionList />
      </div>
    </Page>
  );
}
