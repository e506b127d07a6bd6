import { useQueryClient } from '@tanstack/react-query';
import { type RefObject, useEffect } from 'react';
import { clientOf } from '../api/client';
import { newRequestId } from '../api/useWrite';
import { InboxService, type UnreadMessages } from '../gen/millpool/v1/inbox_pb';

const inboxService = clientOf(InboxService);

export function markRead({ bookingId, jobId, lastEvent }: UnreadMessages, requestId: string): Promise<unknown> {
  return inboxService.markMessagesRead({ requestId, bookingId, jobId, lastEvent });
}

/** Marks messages as read when `element` comes on the screen. After a failure they stay on the to-do list. */
export function useReadWhenSeen(element: RefObject<HTMLElement | null>, unread: UnreadMessages | undefined): void {
  const queries = useQueryClient();
  useEffect(() => {
    if (!unread || !element.current) return undefined;
    // A tab in the background is not drawn, and so reports nothing.
    const observer = new IntersectionObserver((entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      markRead(unread, newRequestId()).then(
        () => queries.invalidateQueries(),
        () => undefined,
      );
    });
    observer.observe(element.current);
    return () => observer.disconnect();
  }, [element, unread, queries]);
}
