import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { messageOf } from '../../api/message';
import { orderIdOf } from '../../fulfilment/paths';
import { type Finding, FindingLevel, FindingSubject } from '../../gen/millpool/v1/diagnostics_pb';
import { type Translate, useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { Pill } from '../../ui/Pill';
import { Section } from '../../ui/Section';
import { useFindings } from './findings';
import '../../fulfilment/fulfilment.css';

function subjectName(subject: FindingSubject, t: Translate): string {
  const names: Partial<Record<FindingSubject, string>> = {
    [FindingSubject.NODES]: t('Nodes', '节点'),
    [FindingSubject.VERSIONS]: t('Versions', '版本'),
    [FindingSubject.CLOCKS]: t('Clocks', '时钟'),
    [FindingSubject.DISKS]: t('Disks', '磁盘'),
    [FindingSubject.STORES]: t('Drawing store', '图纸存储'),
    [FindingSubject.BACKUPS]: t('Backups', '备份'),
    [FindingSubject.CERTIFICATES]: t('Certificates', '证书'),
    [FindingSubject.MAIL]: t('Mail and notifications', '邮件与通知'),
    [FindingSubject.AGENTS]: t('Agents', '采集代理'),
    [FindingSubject.OPTIMISER]: t('Optimiser', '排产优化'),
    [FindingSubject.PLAN]: t('Plan', '排产计划'),
    [FindingSubject.POLICY]: t('Policy', '规则'),
  };
  return names[subject] ?? t('Other', '其他');
}

/** The server's remedy for an unplaced lot names a command. Here, the order's page gives the same explanation. */
function Remedy({ finding: { remedy, typedRemedy } }: { finding: Finding }): ReactNode {
  const t = useT();
  const server = useServerText();
  const lotId = typedRemedy?.id === 'doctor-lots-unplaced-remedy' && messageOf(typedRemedy)?.args?.first;
  if (typeof lotId !== 'string') return server.text(remedy, typedRemedy);

  return (
    <>
      <Link to={`/orders/${orderIdOf(lotId)}`}>{t('See the cause on the order’s page', '在订单页查看原因')}</Link>
      {t(
        '. Ask a plant to lend more time, or cover a stand-in from the to-do list.',
        '；请工厂多共享一些机时，或在待办中同意由联盟承担换厂差价。',
      )}
    </>
  );
}

function Warning({ finding }: { finding: Finding }): ReactNode {
  const [t, server, { nodeIds }] = [useT(), useServerText(), finding];
  const [subject, isError] = [subjectName(finding.subject, t), finding.level === FindingLevel.ERROR];
  return (
    <li aria-label={subject}>
      <div className="subject">
        <div className="row">
          <h3>{subject}</h3>
          <Pill tone={isError ? 'bad' : 'warning'}>{isError ? t('Error', '故障') : t('Warning', '警告')}</Pill>
          {nodeIds.length > 0 && (
            <span className="muted">
              {t(`${nodeIds.length > 1 ? 'Nodes' : 'Node'} ${nodeIds.join(', ')}`, `节点 ${nodeIds.join('、')}`)}
            </span>
          )}
        </div>
        <div>{server.text(finding.message, finding.typedMessage)}</div>
        <div>
          <b>{t('What to do: ', '处理方法：')}</b>
          <Remedy finding={finding} />
        </div>
      </div>
    </li>
  );
}

/** What the nodes have found wrong with the installation, each with its remedy. */
export function Warnings(): ReactNode {
  const [t, { data, isError }] = [useT(), useFindings()];
  if (!data?.findings.length && !isError) return null;
  return (
    <Section
      title={t('System warnings', '系统告警')}
      hint={isError && t('They could not be updated; trying again.', '暂时无法更新，正在重试。')}
    >
      <ul className="subjects">
        {data?.findings.map((finding, index) => (
          <Warning key={index} finding={finding} />
        ))}
      </ul>
    </Section>
  );
}
