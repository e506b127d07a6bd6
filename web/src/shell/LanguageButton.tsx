import { GlobalOutlined } from '@ant-design/icons';
import type { ReactNode } from 'react';
import { setLanguage, useT } from '../i18n';

export function LanguageButton(): ReactNode {
  const t = useT();
  return (
    <button
      type="button"
      className="bar-button"
      lang={t('zh-CN', 'en')}
      onClick={() => setLanguage(t.language === 'zh' ? 'en' : 'zh')}
    >
      <GlobalOutlined aria-hidden /> {t('中文', 'English')}
    </button>
  );
}
