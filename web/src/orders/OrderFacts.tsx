import { PaperClipOutlined } from '@ant-design/icons';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { useCatalogue } from '../api/catalogue';
import { usePerson } from '../auth/session';
import { useMemberNames } from '../company/members';
import { Revisions } from '../fulfilment/Revisions';
import type { Booking } from '../gen/millpool/v1/booking_pb';
import type { Fulfilment } from '../gen/millpool/v1/fulfilment_pb';
import { useT } from '../i18n';
import { fileSize } from '../lib/bytes';
import { useFormat } from '../lib/format';
import { partName } from '../parts/name';
import { usePurchaseId } from '../purchase/usePurchaseId';
import { joined } from '../lib/text';
import { type Fact, Facts } from '../ui/Facts';
import { Fold } from '../ui/Fold';
import { useBuyerName, usePlants } from './api';
import { handoverName, releaseName, supplyName } from './options';
import { OrderPrice } from './OrderPrice';
import { usePermissions } from './permissions';
import { Scope } from './Scope';
import { stockText } from './stock';
import { promisesArrival } from './supplies';
import { Terms } from './Terms';

/** The order page's side column: part, price, drawings and delivery. */
export function OrderFacts({ booking, fulfilment }: { booking: Booking; fulfilment?: Fulfilment }): ReactNode {
  const [t, format, names, { plantName }] = [useT(), useFormat(), useCatalogue(), usePlants()];
  const [{ isBuyer, mayAct }, { companyId }] = [usePermissions(), usePerson()];
  const buyerName = useBuyerName(isBuyer ? undefined : booking.buyer);
  const order = booking.order!;
  const { options, details, supplies } = order;
  const purchaseId = usePurchaseId(order, isBuyer && mayAct);
  const source = purchaseId ?? /^(Q\d{8}-\d+)\/\d+$/.exec(details?.line ?? '')?.[1];
  const sourceName = (source?.startsWith('P') && booking.purchaseNumber) || source;
  const memberNames = useMemberNames();
  const delivery: Fact[] = [
    [
      t('Finished parts', '交货方式'),
      (!!options?.handover || supplies?.delivery) && handoverName(options?.handover, t, supplies?.delivery),
    ],
    [t('Contact', '联系人'), details?.contactName],
    [t('Phone or email', '电话或邮箱'), details?.contactPhone],
    [t('Address', '收货地址'), details?.deliveryAddress],
    [t('Note', '备注'), details?.note],
  ];
  return (
    <>
      <section className="panel">
        <h2>{t('Part', '零件')}</h2>
        <Facts
          items={[
            [t('Buyer', '需求方'), buyerName],
            [t('Part number', '图号'), partName(details)],
            [
              source?.startsWith('P') ? t('Purchase', '采购单') : t('Quotation', '报价单'),
              source && (isBuyer && mayAct ? <Link to={`/purchases/${source}`}>{sourceName}</Link> : sourceName),
            ],
            [t('Material', '材料'), names.materialName(order.material)],
            [t('Quantity', '数量'), `${format.number(order.quantity)} ${t('pcs', '件')}`],
            [t('Stock', '毛坯尺寸'), stockText(order)],
            [t('Mass each', '单重'), `${format.number(Number(order.massG) / 1000, 3)} kg`],
            [
              t('Material supply', '供料方式'),
              joined(
                supplyName(options?.materialSupply, t, supplies?.material),
                plantName(options?.materialPlantId ?? ''),
              ),
            ],
            [releaseName(t, supplies?.material), order.releaseS > 0 && format.date(order.releaseS)],
            // A timeline begins with the booking.
            [t('Placed', '下单时间'), !fulfilment?.isTracked && format.dateTime(booking.createdAtS)],
            [t('Due date', '期望交期'), format.date(order.dueS)],
            [t('Latest acceptable date', '最迟交期'), order.deadlineS > 0 && format.date(order.deadlineS)],
            [t('Budget', '预算上限'), order.budgetFen > 0 && format.money(order.budgetFen)],
            [t('Excluded plants', '排除的工厂'), order.excludedPlants.map(plantName).join('\n')],
            [t('Excluded companies', '排除的企业'), memberNames(options?.excludedMembers)],
            [t('Only these companies', '仅限以下企业'), memberNames(options?.allowedMembers)],
            [t('Millpool’s id', '平台编号'), booking.id],
          ]}
        />
      </section>
      <section className="panel">
        <h2>{t('Promised price and terms', '承诺价与条款')}</h2>
        <OrderPrice booking={booking} />
        <div className="order-scope">
          <Scope order={order} isArrival={promisesArrival(booking)} />
        </div>
        <Fold title={t('Terms', '商务条款')}>
          <Terms terms={booking.commercialTerms} hasLines={hasOtherCosts(booking)} />
        </Fold>
      </section>
      {fulfilment?.drawingRevisions.some(({ drawings }) => drawings.length > 0) ? (
        <Revisions fulfilment={fulfilment} />
      ) : (
        <section className="panel">
          <h2>{t('Drawings', '图纸')}</h2>
          {!details?.drawings.length && <div className="muted">{t('None attached.', '未上传图纸。')}</div>}
          {details?.drawings.map(({ sha256, name, bytes }, index) => (
            <div key={index} className="drawing-link">
              <PaperClipOutlined aria-hidden />
              {booking.buyer === companyId ? (
                <a href={`/drawings/${booking.id}/${sha256}`} download>
                  {name}
                </a>
              ) : (
                <span>{name}</span>
              )}
              <span className="muted figure">{fileSize(bytes)}</span>
            </div>
          ))}
        </section>
      )}
      {delivery.some(([, value]) => value) && (
        <section className="panel">
          <h2>{t('Delivery', '收货信息')}</h2>
          <Facts items={delivery} />
        </section>
      )}
    </>
  );
}

/** Whether its price has lines besides the work, whose terms differ. */
function hasOtherCosts({ priceLines, promise }: Booking): boolean {
  const price = promise?.price;
  return priceLines.length > 0 && [price?.supplies, price?.overtimeFen, price?.oneOffFen].some(Boolean);
}
