import { DownloadOutlined } from '@ant-design/icons';
import { useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { clientOf } from '../api/client';
import { ConnectionService } from '../gen/millpool/v1/connection_pb';
import { useT } from '../i18n';
import { Facts } from '../ui/Facts';
import { Loaded } from '../ui/Loaded';

const connectionService = clientOf(ConnectionService);

/** What a program needs besides its token. */
export function ConnectionFacts(): ReactNode {
  const t = useT();
  const query = useQuery({
    queryKey: ['connection'],
    queryFn: async () => (await connectionService.getConnection({})).connection!,
  });

  return (
    <Loaded query={query}>
      {({ endpoints, caPem, downloadPath }) => (
        <div className="stack">
          <Facts
            items={[
              [t('gRPC addresses', 'gRPC 地址'), endpoints.join('\n')],
              [t('HTTP address', 'HTTP 地址'), location.origin],
            ]}
          />
          <Button href={downloadPath} download icon={<DownloadOutlined aria-hidden />}>
            {t('Download the connection files', '下载接入文件')}
          </Button>
          <div className="small-print">
            {caPem
              ? t(
                  'They hold the addresses, the CA certificate and the schema, but not the token.',
                  '内含服务地址、CA 证书和接口定义，不含令牌。',
                )
              : t(
                  'They hold the addresses and the schema, but not the token. This server has no CA of its own.',
                  '内含服务地址和接口定义，不含令牌。本服务器未使用自建 CA。',
                )}
          </div>
        </div>
      )}
    </Loaded>
  );
}
