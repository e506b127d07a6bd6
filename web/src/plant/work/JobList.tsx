import { keepPreviousData, useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { fulfilmentService } from '../../fulfilment/api';
import { Summary } from '../../fulfilment/Summary';
import { lotTitle } from '../../fulfilment/words';
import { JobStage } from '../../gen/millpool/v1/fulfilment_pb';
import { useT } from '../../i18n';
import { useFormat } from '../../lib/format';
import { useParam } from '../../lib/useParam';
import { Loaded } from '../../ui/Loaded';
import { Pager } from '../../ui/Pager';
import { usePlant } from '../plants/chosen';

const PAGE_SIZE = 25;

/** The plant's jobs in some stages, or with none in all; the newest first. */
export function JobList({ query, stages }: { query: string; stages: JobStage[] }): ReactNode {
  const [t, format, [token], plantId] = [useT(), useFormat(), useParam('page'), usePlant().id];
  const found = useQuery({
    queryKey: ['plant-jobs', plantId, query, stages, token],
    queryFn: ({ signal }) =>
      fulfilmentService.listJobs({ plantId, query, stages, page: { size: PAGE_SIZE, token } }, { signal }),
    placeholderData: keepPreviousData,
    refetchInterval: 30_000,
  });
  return (
    <Loaded query={found}>
      {({ jobs, nextPageToken }) => (
        <div className="panel stack work-jobs">
          {jobs.length === 0 && <div className="empty-note">{t('No job matches.', '没有符合条件的任务。')}</div>}
          <ul className="subjects">
            {jobs.map((job, index) => (
              <li key={index}>
                <div className="subject">
                  <Link to={`/jobs/${job.bookingId}`}>{lotTitle(job)}</Link>
                  <Summary subject={{ bookingId: job.bookingId, job }} />
                </div>
                {job.stage === JobStage.FINISHED && (
                  <span className="muted">{format.dateTime(job.assignments.at(-1)?.finishedAtS ?? 0)}</span>
                )}
              </li>
            ))}
          </ul>
          <Pager next={nextPageToken} />
        </div>
      )}
    </Loaded>
  );
}
