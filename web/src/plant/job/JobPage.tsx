import { PrinterOutlined } from '@ant-design/icons';
import { useQuery } from '@tanstack/react-query';
import { Button } from 'antd';
import type { ReactNode } from 'react';
import { useNavigate, useParams } from 'react-router';
import { useCatalogue } from '../../api/catalogue';
import { problemOf } from '../../api/problem';
import { useFulfilment } from '../../fulfilment/api';
import { EnquiryMessages } from '../../fulfilment/EnquiryMessages';
import { MESSAGES_HASH } from '../../fulfilment/paths';
import { Place } from '../../fulfilment/Place';
import { Revisions } from '../../fulfilment/Revisions';
import { Story } from '../../fulfilment/story/Story';
import { Duties, hasSupplies } from '../../fulfilment/Supplies';
import { Timeline } from '../../fulfilment/Timeline';
import { TodoList, WorkButtons } from '../../fulfilment/TodoList';
import { nextSteps } from '../../fulfilment/todos';
import { lotTitle } from '../../fulfilment/words';
import { BookingStatus } from '../../gen/millpool/v1/booking_pb';
import { type Fulfilment, JobStage } from '../../gen/millpool/v1/fulfilment_pb';
import type { Job } from '../../gen/millpool/v1/shopfloor_pb';
import { useT } from '../../i18n';
import { useNow } from '../../lib/clock';
import { useFormat } from '../../lib/format';
import { partName } from '../../parts/name';
import { joined } from '../../lib/text';
import { LateMark } from '../../orders/late';
import { supplyName } from '../../orders/options';
import { stockText } from '../../orders/stock';
import { LinkButton } from '../../ui/LinkButton';
import { Loaded } from '../../ui/Loaded';
import { Page } from '../../ui/Page';
import { sheetFact as fact } from '../../ui/SheetFact';
import { listMachines, POLL_MS, shopFloorService, useDispatchList } from '../common/data';
import { usePlant, usePlants } from '../plants/chosen';
import { lateOf } from '../work/tasks';
import { TodoReports } from '../work/TodoReports';
import { Downloads, Pictures } from './Drawings';
import { RecordTable, RouteTable } from './JobTables';
import { SlotSheet } from './SlotSheet';

/** When the lead time of the lot's next unfinished job ends. */
function finishByOf(fulfilment: Fulfilment | undefined, lotId: string): bigint | undefined {
  return fulfilment?.jobs.find(({ bookingId, stage }) => bookingId === lotId && stage < JobStage.FINISHED)?.finishByS;
}

function Sheet({ job, fulfilment }: { job: Job; fulfilment?: Fulfilment }): ReactNode {
  const [t, format, names, chosen, plants] = [useT(), useFormat(), useCatalogue(), usePlant(), usePlants().data];
  // A link may lead to a job of another of the member's plants.
  const isChosen = job.assignments.some(({ plantId }) => plantId === chosen.id);
  const plant = (isChosen ? chosen : plants?.find(({ id }) => id === job.assignments[0]?.plantId)) ?? chosen;
  const machines = useQuery({ queryKey: ['plant-machines', plant.id], queryFn: () => listMachines(plant.id) }).data;
  const own = job.assignments.filter(({ plantId }) => plantId === plant.id);
  const order = job.order!;
  const { details, options } = order;
  if (options?.slot) return <SlotSheet job={job} slot={options.slot} />;
  const files = { bookingId: job.bookingId, drawings: details?.drawings ?? [] };
  const legs = fulfilment?.transfers.filter(({ bookingId }) => bookingId === job.bookingId) ?? [];
  const [incoming, outgoing] = [
    legs.filter(({ to }) => to?.plantId === plant.id),
    legs.filter(({ from }) => from?.plantId === plant.id),
  ];
  const revision = fulfilment?.drawingRevisions.at(-1)?.number;
  const remake = fulfilment?.jobs.find(({ bookingId, isRemake }) => isRemake && bookingId === job.bookingId);
  const finishByS = finishByOf(fulfilment, job.bookingId);
  const supplying =
    fulfilment?.jobs.filter((one) => one.bookingId === job.bookingId && one.plantId === plant.id && hasSupplies(one)) ??
    [];
  const supplier = supplying.some(({ supplies }) => supplies?.material)
    ? t('This plant provides it', '本厂备料')
    : order.supplies?.material && t('The first plant provides it', '首道工序的工厂备料');
  const pieces = job.piecesArriving || order.quantity;
  const blank = `${stockText(order)}, ${format.number(Number(order.massG) / 1000, 3)} kg`;
  return (
    <div className="job">
      <article className="job-sheet">
        <header>
          <div>
            <h2>{lotTitle({ reference: order.reference, part: details?.part, bookingId: job.bookingId })}</h2>
            {plant.name} · {t('Job sheet', '工序卡')} {job.bookingId}
            {job.status === BookingStatus.CANCELLED && <b> · {t('Cancelled', '已取消')}</b>}
            {job.status === BookingStatus.COMPLETED && ` · ${t('Completed', '已完工')}`}
          </div>
          <div className="job-quantity figure">
            <b>{format.number(pieces)}</b> {t('pcs', '件')}
            {pieces !== order.quantity && <div>{t(`arriving, of ${order.quantity}`, `订单 ${order.quantity} 件`)}</div>}
          </div>
        </header>
        <dl>
          {fact(t('Buyer', '需求方'), job.buyerName || job.buyerId)}
          {finishByS
            ? fact(t('Finish by', '完工期限'), format.dateTime(finishByS, plant.timeZone))
            : fact(
                remake ? t('Remake promised by', '补做承诺交期') : t('Promised by', '承诺交期'),
                format.dateTime(remake?.promisedByS || job.promisedByS, plant.timeZone),
              )}
          {fact(t('Material', '材料'), names.materialName(order.material))}
          {fact(t('Blank', '毛坯'), blank)}
          {fact(t('Contact', '联系人'), details?.contactName)}
          {fact(t('Phone or email', '联系方式'), details?.contactPhone)}
          {fact(t('Part number', '图号'), partName(details))}
          {fact(
            t('Material supply', '供料方式'),
            supplier ||
              joined(
                supplyName(options?.materialSupply, t),
                order.releaseS > 0 && format.date(order.releaseS, plant.timeZone),
              ),
          )}
          {supplying.length > 0 &&
            fact(
              t('Besides machining', '本厂另需负责'),
              supplying.map((one) => <Duties key={one.id} job={one} order={order} withAddress={false} />),
              true,
            )}
          {incoming.length > 0 &&
            fact(
              t('Comes from', '来料方'),
              incoming.map(({ id, from }) => <Place key={id} stop={from} />),
              true,
            )}
          {outgoing.length > 0
            ? fact(
                t('Send to', '完工后送往'),
                outgoing.map(({ id, to }) => <Place key={id} stop={to} />),
                true,
              )
            : fact(t('Buyer’s address', '需求方地址'), details?.deliveryAddress, true)}
          {fulfilment?.jobs.some(({ firstArticle }) => firstArticle) &&
            fact(
              t('First article', '首件'),
              t('The buyer approves it before the rest is made.', '经需求方确认后方可批量加工。'),
              true,
            )}
          {fact(t('Note', '备注'), details?.note, true)}
          {fact(
            revision ? t(`Drawings, revision ${revision}`, `图纸第 ${revision} 版`) : t('Drawings', '图纸'),
            job.buyerId ? <Downloads {...files} /> : t('Released with the offer', '正式派单后开放'),
            true,
          )}
        </dl>
        <h3>{t('Route', '工艺路线')}</h3>
        <RouteTable
          order={order}
          own={own}
          neighbours={
            own.length > 0
              ? { [own[0]!.operation - 1]: incoming[0]?.from, [own.at(-1)!.operation + 1]: outgoing.at(-1)?.to }
              : {}
          }
        />
        <h3>{t('Work record', '加工记录')}</h3>
        <RecordTable
          own={own}
          zone={plant.timeZone}
          machineName={(id) => machines?.find((machine) => machine.id === id)?.name ?? id}
        />
      </article>
      <Pictures {...files} />
    </div>
  );
}

export default function JobPage(): ReactNode {
  const [t, navigate, bookingId = ''] = [useT(), useNavigate(), useParams().id];
  const job = useQuery({
    queryKey: ['plant-job', bookingId],
    queryFn: async () => (await shopFloorService.getJob({ bookingId })).job!,
    refetchInterval: POLL_MS,
  });
  const tracking = useFulfilment(bookingId);
  const fulfilment = tracking.data?.isTracked ? tracking.data : undefined;
  const unread = fulfilment?.unread.reduce((sum, { count }) => sum + count, 0);
  const list = useDispatchList(job.data?.assignments[0]?.plantId || undefined).data?.list;
  const item = list && [...list.items, ...list.overtaken].find((listed) => listed.bookingId === bookingId);
  const now = useNow(30_000);
  const lateS = item ? lateOf({ item, finishByS: finishByOf(fulfilment, bookingId) }, now) : 0n;
  const order = job.data?.order ?? fulfilment?.order;
  // A job that has gone to another plant, or was cancelled, must not stay printable.
  const isGone =
    (job.isError && problemOf(job.error).reason === 'UNKNOWN_ID') ||
    fulfilment?.jobs.every((own) => own.bookingId !== bookingId || own.stage === JobStage.ENDED);
  return (
    <div className="job-page">
      <Page
        title={
          order
            ? lotTitle({ reference: order.reference, part: order.details?.part, bookingId })
            : t('Job sheet', '工序卡')
        }
        hint={!isGone && lateS > 0n && <LateMark lateS={lateS} />}
        actions={
          <>
            {!!unread && (
              <LinkButton danger to={MESSAGES_HASH}>
                {t(`Unread messages (${unread})`, `${unread} 条未读留言`)}
              </LinkButton>
            )}
            <Button onClick={() => void navigate('/work')}>{t('All work', '返回任务列表')}</Button>
            {job.data && !isGone && (
              <Button type="primary" icon={<PrinterOutlined aria-hidden />} data-prints onClick={() => print()}>
                {t('Print', '打印')}
              </Button>
            )}
          </>
        }
      >
        {fulfilment && (
          <WorkButtons value={TodoReports}>
            <TodoList title={t('Next steps', '下一步')} todos={nextSteps(fulfilment)} within={bookingId} />
          </WorkButtons>
        )}
        {isGone ? (
          !fulfilment &&
          !tracking.isPending && (
            <div className="panel plant-empty">
              <h2>{t('Your plants have no such job', '本企业没有该任务')}</h2>
              {t(
                'It may be on hold and not yet confirmed, cancelled, or moved to another plant.',
                '该订单可能尚在预留中、已取消，或已转到其他工厂。',
              )}
            </div>
          )
        ) : (
          <Loaded query={job}>{(data) => <Sheet job={data} fulfilment={fulfilment} />}</Loaded>
        )}
        {/* Without the sheet above them, the messages would be on the screen for a moment, and count as read. */}
        {fulfilment && job.isFetched && (
          <div className="stack no-print">
            <EnquiryMessages fulfilment={fulfilment} />
            <Story fulfilment={fulfilment} />
            <Timeline fulfilment={fulfilment} />
            <Revisions fulfilment={fulfilment} />
          </div>
        )}
      </Page>
    </div>
  );
}
