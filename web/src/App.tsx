import { QueryClient, QueryClientProvider, useQuery } from '@tanstack/react-query';
import { ConfigProvider } from 'antd';
import enGB from 'antd/es/locale/en_GB';
import zhCN from 'antd/es/locale/zh_CN';
import dayjs from 'dayjs';
import 'dayjs/locale/en-gb';
import 'dayjs/locale/zh-cn';
import { type ComponentType, lazy, type ReactNode, Suspense, useEffect } from 'react';
import { BrowserRouter, Navigate, Route, Routes, useLocation } from 'react-router';
import { CompanyStatus } from './gen/millpool/v1/access_pb';
import { sessionEnded } from './api/retry';
import { loadSession, session } from './auth/session';
import { WeChatHint } from './browser/WeChatHint';
import { Role } from './gen/millpool/v1/admin_pb';
import { useT } from './i18n';
import { useStore } from './lib/store';
import { Loaded, Loading } from './ui/Loaded';
import { CrashBoundary } from './shell/CrashBoundary';
import { DrillNotice } from './shell/DrillNotice';
import { Frame } from './shell/Frame';
import { theme } from './shell/theme';

const PublicPages = lazy(() => import('./auth/PublicPages'));
const SignInAgain = lazy(() => import('./auth/SignInAgain'));
const FormerArea = lazy(() => import('./access/FormerArea'));
const HelpPage = lazy(() => import('./help/HelpPage'));
type LoadArea = () => Promise<{ default: ComponentType }>;
const AREAS: Partial<Record<Role, LoadArea>> = {
  [Role.BUYER]: () => import('./buyer'),
  [Role.MEMBER]: () => import('./plant'),
  [Role.OPERATOR]: () => import('./operator'),
  [Role.AUDITOR]: () => import('./operator'),
};

// The transport repeats requests itself, and it decides what counts as offline.
const queries = new QueryClient({
  defaultOptions: { queries: { retry: false, networkMode: 'always', refetchOnReconnect: true } },
});

/** A query loads it, because React shows a lazy component's fallback for at least 300 ms. */
function Area({ role }: { role: Role }): ReactNode {
  const { data } = useQuery({
    queryKey: ['area', role],
    queryFn: AREAS[role],
    staleTime: 'static',
    throwOnError: true,
  });
  return data ? <data.default /> : <Loading />;
}

function SignedIn(): ReactNode {
  const { person, setupNeeded, secondStep, companyStatus } = useStore(session) ?? {};
  const hasEnded = useStore(sessionEnded);
  const { pathname, search } = useLocation();
  if (!person || !AREAS[person.role]) {
    const next = pathname === '/' ? '' : `?next=${encodeURIComponent(pathname + search)}`;
    return <Navigate to={setupNeeded && !secondStep ? '/setup' : `/sign-in${next}`} replace />;
  }
  return (
    <>
      {companyStatus === CompanyStatus.LEFT ? <FormerArea /> : <Area role={person.role} />}
      <Suspense>{hasEnded && <SignInAgain />}</Suspense>
    </>
  );
}

function Pages(): ReactNode {
  // Loaded once: when a session ends later, the page stays and SignInAgain covers it.
  const first = useQuery({ queryKey: ['session'], queryFn: loadSession, staleTime: 'static' });
  if (!first.data) {
    return (
      <Frame>
        <div className="page">
          <Loaded query={first}>{() => null}</Loaded>
        </div>
      </Frame>
    );
  }
  return (
    <Routes>
      {['/sign-in', '/apply', '/forgot', '/invitation', '/setup'].map((path) => (
        <Route key={path} path={path} element={<PublicPages />} />
      ))}
      <Route path="/help" element={<HelpPage />} />
      <Route path="/help/:folder?/:page" element={<HelpPage />} />
      <Route path="*" element={<SignedIn />} />
    </Routes>
  );
}

export function App(): ReactNode {
  const t = useT();
  dayjs.locale(t('en-gb', 'zh-cn'));
  useEffect(() => {
    document.documentElement.lang = t('en', 'zh-CN');
  }, [t]);
  return (
    <ConfigProvider locale={t.language === 'zh' ? zhCN : enGB} theme={theme} button={{ autoInsertSpace: false }}>
      <DrillNotice />
      <QueryClientProvider client={queries}>
        <BrowserRouter>
          <CrashBoundary>
            <Suspense fallback={<Loading />}>
              <Pages />
            </Suspense>
          </CrashBoundary>
        </BrowserRouter>
      </QueryClientProvider>
      <WeChatHint />
    </ConfigProvider>
  );
}
