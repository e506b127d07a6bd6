import { createElement, type ReactNode, useEffect } from 'react';
import { Link, useLocation, useSearchParams } from 'react-router';
import { useT } from '../i18n';
import { Page } from '../ui/Page';
import { type Content, findHeading } from './document';
import { pictureUrl, type Versions } from './pages';

function render(content: Content, key: number): ReactNode {
  if (typeof content === 'string') return content;
  const { tag, props = {} } = content;
  const children = content.children?.map(render);
  if (tag === 'img') {
    return (
      <a key={key} href={pictureUrl(props.src)}>
        <img {...props} src={pictureUrl(props.src)} loading="lazy" />
      </a>
    );
  }
  if (props.href) {
    return (
      <ManualLink key={key} href={props.href}>
        {children}
      </ManualLink>
    );
  }
  // Tables and code scroll sideways, which a keyboard can do only with the focus on them.
  return createElement(tag, { ...props, key, tabIndex: ['table', 'pre'].includes(tag) ? 0 : undefined }, children);
}

/** A link within the page keeps the page's language. */
function ManualLink({ href, children }: { href: string; children: ReactNode }): ReactNode {
  const { search } = useLocation();
  return <Link to={href.startsWith('#') ? search + href : href}>{children}</Link>;
}

/** A page in the reader's language, unless it has no translation or the link names a language. */
export function Article({ en, zh }: Versions): ReactNode {
  const [t, { hash, key }, [query]] = [useT(), useLocation(), useSearchParams()];
  const shown = (query.get('lang') ?? t.language) === 'zh' && zh ? zh : en;
  const heading = findHeading(hash.slice(1), shown, [en, zh ?? en]);
  useEffect(() => {
    // A frame later, because `Frame` scrolls each new page to its top.
    const frame = requestAnimationFrame(() => document.getElementById(heading ?? '')?.scrollIntoView());
    return () => cancelAnimationFrame(frame);
  }, [heading, key]);
  return (
    <Page title={shown.title} hint={!zh && t('', '本页为参考资料，仅有英文版。')}>
      <div className="manual" lang={shown === zh ? 'zh-CN' : 'en'}>
        <nav className="no-print" aria-label={t('On this page', '本页目录')}>
          {shown.headings
            .filter(({ depth }) => depth === 2)
            .map(({ id, text }) => (
              <ManualLink key={id} href={`#${id}`}>
                {text}
              </ManualLink>
            ))}
        </nav>
        <article className="panel">{shown.content.map(render)}</article>
      </div>
    </Page>
  );
}
