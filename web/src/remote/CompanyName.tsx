import { useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { clientOf } from '../api/client';
import { usePerson } from '../auth/session';
import { Role } from '../gen/millpool/v1/admin_pb';
import type { Session } from '../gen/millpool/v1/remote_pb';
import { ShopFloorService } from '../gen/millpool/v1/shopfloor_pb';
import { useT } from '../i18n';
import { useBuyerName, usePlants } from '../orders/api';

const shopFloor = clientOf(ShopFloorService);

/** The name of a session's buyer. A member may not list buyers, so it reads the name from the job sheet. */
export function HolderName({ session: { holder, bookingId } }: { session: Session }): ReactNode {
  const { role, companyName } = usePerson();
  const listed = useBuyerName(role === Role.OPERATOR || role === Role.AUDITOR ? holder : undefined);
  const onJobSheet = useQuery({
    queryKey: ['names', 'buyer-of', bookingId],
    queryFn: async () => (await shopFloor.getJob({ bookingId })).job?.buyerName ?? '',
    enabled: role === Role.MEMBER,
    staleTime: 'static',
  }).data;
  return (role === Role.BUYER ? companyName : (listed ?? onJobSheet)) || holder;
}

/** The sender of a command: the session's buyer or its plant. */
export function SenderName({ session, by }: { session: Session; by: string }): ReactNode {
  const [t, { plantName }] = [useT(), usePlants()];
  if (by.startsWith('member:')) return `${t('Plant', '工厂')} ${plantName(session.plantId)}`;
  if (by !== `buyer:${session.holder}`) return by;
  return (
    <>
      {t('Buyer', '需求方')} <HolderName session={session} />
    </>
  );
}
