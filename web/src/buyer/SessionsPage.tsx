import type { ReactNode } from 'react';
import { useT } from '../i18n';
import SessionList from '../remote/SessionList';
import { Page } from '../ui/Page';

export default function SessionsPage(): ReactNode {
  const t = useT();
  return (
    <Page
      title={t('Remote operation', '远程操作')}
      hint={t(
        'Run your own job on a booked machine, with the plant’s consent.',
        '经工厂授权，在已预订的设备上远程运行您的加工任务。',
      )}
    >
      <section className="panel">
        <SessionList />
      </section>
    </Page>
  );
}
