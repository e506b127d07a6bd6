import { lazy, type ReactNode } from 'react';
import { Link, Navigate, Route, Routes } from 'react-router';
import { useT } from '../i18n';
import { Page } from '../ui/Page';

const Account = lazy(() => import('../auth/Account'));

function NotFound(): ReactNode {
  const t = useT();
  return (
    <Page
      title={t('Page not found', '页面不存在')}
      hint={t('It does not exist, or it is for another role.', '该页面不存在，或您的角色无权访问。')}
    >
      <Link to="/">{t('Go to your start page', '返回首页')}</Link>
    </Page>
  );
}

/** An area's own routes, with those that every area has. */
export function AreaRoutes({ home, children }: { home: string; children: ReactNode }): ReactNode {
  return (
    <Routes>
      <Route path="/" element={<Navigate to={home} replace />} />
      <Route path="/account" element={<Account />} />
      {children}
      <Route path="*" element={<NotFound />} />
    </Routes>
  );
}
