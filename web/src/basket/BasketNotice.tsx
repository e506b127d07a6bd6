import { Alert } from 'antd';
import { lazy, type ReactNode, Suspense } from 'react';
import { Link } from 'react-router';
import { useT } from '../i18n';
import { useBasket } from './store';

const UnreadableAlert = lazy(() => import('./UnreadableAlert'));

export function BasketNotice(): ReactNode {
  const t = useT();
  const [{ lines, unreadable }] = useBasket();
  if (unreadable)
    return (
      <Suspense>
        <UnreadableAlert unreadable={unreadable} />
      </Suspense>
    );
  if (lines.length === 0) return null;

  const title = (
    <>
      {t(`Parts left in your basket: ${lines.length}. `, `原采购清单中还有 ${lines.length} 项。`)}
      <Link to="/purchases/basket">{t('Open them as a purchase', '转为采购单')}</Link>
    </>
  );
  return <Alert type="info" showIcon title={title} style={{ marginBottom: 16 }} />;
}
