import { Button, Dropdown, Space } from 'antd';
import { type ComponentType, lazy, type ReactNode, Suspense, useCallback, useEffect, useState } from 'react';
import { useNavigate } from 'react-router';
import { type Problem, problemOf } from '../api/problem';
import { persistently } from '../api/retry';
import { postAuth, session } from '../auth/session';
import { type Translate, useT } from '../i18n';
import { load, save } from '../lib/storage';
import { useStore } from '../lib/store';
import { useParam } from '../lib/useParam';
import { ProblemAlert } from '../ui/ProblemAlert';
import './demo.css';
import { FIRST_SCREEN, PASSWORD, ROLES, SCENES, type Stop, STORIES } from './stops';

/** By login and `?demo=`. */
const PLAYERS: Record<string, ComponentType<{ onClose(): void }>> = {
  'buyer sample': lazy(() => import('./SampleModel')),
  'operator breakdown': lazy(() => import('./Breakdown')),
  'operator failover': lazy(() => import('./Failover')),
  'operator rush': lazy(() => import('./RushOrder')),
  'plant catch-up': lazy(() => import('./CatchUp')),
};

function speed(scale: number, t: Translate): string {
  if (scale <= 1) return t('Simulated companies, in real time.', '企业均为模拟，时钟按实际速度运行。');

  const rounded = (value: number): number => Number(value.toPrecision(2));
  const minutes = rounded(60 / scale);
  const seconds = rounded(3600 / scale);
  const hour = scale <= 60 ? t(`${minutes} min`, `${minutes} 分钟`) : t(`${seconds} s`, `${seconds} 秒`);

  return t(`Simulated companies. An hour passes in ${hour}.`, `企业均为模拟，${hour}相当于 1 小时。`);
}

/** Loads the page afresh, so that nothing of the previous person stays. */
async function signInAt({ login, to }: Stop): Promise<void> {
  await persistently(() => postAuth('sign-in', { login, password: PASSWORD }));
  location.replace(to);
}

/** On a phone the suggestions would hide a plant's next action, so they start folded there. */
function startsFolded(login: string | undefined): boolean {
  return load<boolean>('sessionStorage', 'demo-folded') ?? (login === 'plant' && innerWidth < 768);
}

/** Guides a visitor through millpool-demo. It signs in with the demo's published credentials. */
export default function DemoBanner(): ReactNode {
  const t = useT();
  const navigate = useNavigate();
  const { person, clockScale } = useStore(session)!;

  const [scene, setScene] = useParam('demo');
  const [isFolded, setFolded] = useState(() => startsFolded(person?.login));
  const [problem, setProblem] = useState<Problem>();

  const switchTo = useCallback((stop: Stop) => {
    signInAt(stop).catch((error: unknown) => setProblem(problemOf(error)));
  }, []);
  useEffect(() => {
    if (scene === 'start') switchTo(FIRST_SCREEN);
  }, [scene, switchTo]);

  function go(stop: Stop): void {
    if (stop.login === person?.login) void navigate(stop.to);
    else switchTo(stop);
  }

  function toggle(): void {
    save('sessionStorage', 'demo-folded', !isFolded);
    setFolded(!isFolded);
  }

  const Player = PLAYERS[`${person?.login} ${scene}`];
  const stories = STORIES.map((stop) => ({ key: stop.to, label: stop.label(t), onClick: () => go(stop) }));

  return (
    <aside className="demo-banner no-print" aria-label={t('Demo', '演示')}>
      <div className="demo-line">
        <b>{t('Demo', '演示')}</b>

        <Space.Compact size="small" role="group" aria-label={t('Role', '切换角色')}>
          {ROLES.map((stop) => (
            <Button
              key={stop.login}
              type={stop.login === person?.login ? 'primary' : 'default'}
              aria-pressed={stop.login === person?.login}
              onClick={() => go(stop)}
            >
              {stop.label(t)}
            </Button>
          ))}
        </Space.Compact>

        {!isFolded && (
          <span className="demo-speed small-print">
            {speed(clockScale, t)}
            {!person && t(` Every password is ${PASSWORD}.`, `所有账号的密码均为 ${PASSWORD}。`)}
          </span>
        )}
        <Button className="demo-fold" type="link" size="small" aria-expanded={!isFolded} onClick={toggle}>
          {isFolded ? t('Try', '试一试') : t('Hide', '收起')}
        </Button>
      </div>

      {!isFolded && (
        <div className="demo-line" role="group" aria-label={t('Things to try', '试一试')}>
          {SCENES.map((stop) => (
            <Button key={stop.to} size="small" onClick={() => go(stop)}>
              {stop.label(t)}
            </Button>
          ))}
          <Dropdown menu={{ items: stories }} trigger={['click']}>
            <Button type="link" size="small">
              {t('More', '更多')}
            </Button>
          </Dropdown>
        </div>
      )}

      <ProblemAlert problem={problem} />
      <Suspense>{Player && <Player onClose={() => setScene()} />}</Suspense>
    </aside>
  );
}
