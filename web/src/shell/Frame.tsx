import { UserOutlined } from '@ant-design/icons';
import { lazy, type ReactNode, Suspense, useEffect } from 'react';
import { Link, NavLink, useLocation } from 'react-router';
import { may } from '../auth/rights';
import { connected } from '../api/retry';
import { session } from '../auth/session';
import { useT } from '../i18n';
import { useStore } from '../lib/store';
import { screenOf } from '../purchase/paths';
import { DialogHost } from '../ui/DialogHost';
import { Loading } from '../ui/Loaded';
import { Notice } from '../ui/Notice';
import type { NavItem } from './area';
import { CrashBoundary } from './CrashBoundary';
import { LanguageButton } from './LanguageButton';
import { NotFound } from './NotFound';
import { ExitBanner, SideSwitch } from './Company';

const DemoBanner = lazy(() => import('../demo/DemoBanner'));

interface Props {
  nav?: NavItem[];
  /** Shown above every page of the area, such as an alert. */
  banner?: ReactNode;
  children: ReactNode;
}

/** The bar, the navigation and the main region. On a phone the navigation is a tab bar at the bottom. */
export function Frame({ nav = [], banner, children }: Props): ReactNode {
  const t = useT();
  const { person, isDemo } = useStore(session) ?? {};
  const { pathname, search, hash } = useLocation();
  const isOpen = ({ duties }: NavItem): boolean => !person || !duties || may(person, duties);
  const tabs = nav.filter((item) => isOpen(item) && !item.hidden);
  const isAllowed = nav.filter(({ to }) => `${pathname}/`.startsWith(`${to}/`)).every(isOpen);
  const screen = screenOf(pathname);
  useEffect(() => {
    window.scrollTo(0, 0);
  }, [screen]);
  return (
    <>
      <header className="bar no-print">
        <a className="skip" href="#main">
          {t('Skip to content', '跳到正文')}
        </a>
        <Link to="/" className="brand">
          <img src="/logo.svg" alt="" width={28} height={28} /> Millpool
        </Link>
        {tabs.length > 0 && (
          <nav aria-label={t('Main', '主导航')}>
            {tabs.map(({ to, label, icon, count = 0 }) => (
              <NavLink key={to} to={to}>
                <span aria-hidden>{icon}</span>
                {label(t)}
                {count > 0 && <b className="nav-count">{count > 99 ? '99+' : count}</b>}
              </NavLink>
            ))}
          </nav>
        )}
        <div className="bar-end">
          <SideSwitch />
          <Link
            to={`/help?for=${encodeURIComponent(pathname + search)}`}
            state={pathname + search + hash}
            className="bar-button"
          >
            {t('Help', '帮助')}
          </Link>
          <LanguageButton />
          {person && (
            <Link to="/account" className="bar-button account" title={t('Your account', '我的账号')}>
              <UserOutlined aria-hidden /> <span>{person.companyName || person.name}</span>
            </Link>
          )}
        </div>
      </header>
      <Suspense>{isDemo && <DemoBanner />}</Suspense>
      <main id="main" tabIndex={-1}>
        {!useStore(connected) && (
          <div role="status" className="offline no-print">
            {t(
              'Connection lost. Reconnecting; what you see may be out of date.',
              '连接已断开，正在重连；当前显示的内容可能不是最新的。',
            )}
          </div>
        )}
        <ExitBanner />
        {banner}
        <Notice />
        <CrashBoundary key={screen}>
          <DialogHost>
            <Suspense fallback={<Loading />}>{isAllowed ? children : <NotFound />}</Suspense>
          </DialogHost>
        </CrashBoundary>
      </main>
    </>
  );
}
