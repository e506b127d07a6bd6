import { DownloadOutlined } from '@ant-design/icons';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { AccountKind } from '../gen/millpool/v1/billing_pb';
import { type Translate, useT } from '../i18n';
import type { AccountRef } from './accounts';

export function downloadUrl(file: string, query: Record<string, string> | undefined, t: Translate): string {
  return `/downloads/${file}${query ? `?${new URLSearchParams({ ...query, lang: t.language })}` : ''}`;
}

interface Props {
  file: string;
  query?: Record<string, string>;
  children: string;
}

export function Download({ file, query, children }: Props): ReactNode {
  const t = useT();
  return (
    <Button href={downloadUrl(file, query, t)} download icon={<DownloadOutlined aria-hidden />}>
      {children}
    </Button>
  );
}

/** The parameters that name a company's statement. */
export function statementQuery(account: AccountRef, month: string): Record<string, string> {
  return { month, [account.kind === AccountKind.BUYER ? 'buyer' : 'member']: account.id };
}
