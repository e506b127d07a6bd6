import { SafetyCertificateOutlined } from '@ant-design/icons';
import { Button } from 'antd';
import { type ReactNode, useState } from 'react';
import { useT } from '../../i18n';
import { useParam } from '../../lib/useParam';
import type { AccountRef } from '../accounts';
import { useOwnAccount } from '../api';
import { statementQuery } from '../Download';
import { AuditLog } from './AuditLog';
import { ExportDialog } from './ExportDialog';

/** What only an auditor needs, folded below a company's statement. The log loads once it is opened. */
export function Verification({ account, month }: { account: AccountRef; month: string }): ReactNode {
  const t = useT();
  const isOwn = Boolean(useOwnAccount());
  const [tab] = useParam('tab');
  const [isOpen, setOpen] = useState(tab === 'audit');
  const [isExporting, setExporting] = useState(false);

  return (
    <details className="fold" open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{t('For auditors', '审计与验证')}</summary>
      <div className="stack">
        <div>
          <Button icon={<SafetyCertificateOutlined aria-hidden />} onClick={() => setExporting(true)}>
            {t('Verifiable export', '可验证导出')}
          </Button>
        </div>
        {isOpen && isOwn && <AuditLog month={month} />}
      </div>
      {isExporting && <ExportDialog query={statementQuery(account, month)} onClose={() => setExporting(false)} />}
    </details>
  );
}
