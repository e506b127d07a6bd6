import { lazy, type ReactNode, useEffect, useState } from 'react';
import { useLocation, useParams } from 'react-router';
import { useCatalogue, useCatalogueQuery } from '../api/catalogue';
import { usePerson } from '../auth/session';
import { useParam } from '../lib/useParam';
import type { Draft } from '../orders/form/draft';
import { NotFound } from '../shell/NotFound';
import { Loaded, Loading } from '../ui/Loaded';
import { EditorContext } from './context';
import { type Editor, openEditor } from './model/editor';
import { useOfferedSupplies } from './offered';
import { AGAIN_PARAM } from './paths';
import { PurchaseView } from './PurchaseView';

const EnquiryView = lazy(() => import('../enquiries/EnquiryView'));
const FromBasket = lazy(() => import('../basket/FromBasket'));
const QuotationView = lazy(() => import('../quotations/QuotationView'));
const Repeating = lazy(() => import('./Repeating'));

interface Opened {
  id: string;
  editor: Editor;
  /** Counts the editors, so that another purchase starts with a fresh view. */
  serial: number;
}

function EditedPurchase({ id, offered }: { id: string; offered: Draft['supplies'] }): ReactNode {
  const { companyId, login } = usePerson();
  const alliance = { materials: useCatalogue().materials, offered };
  const owner = `${companyId}.${login}`;
  const visit = `${owner} ${id} ${useLocation().key}`;
  const open = (): Editor => openEditor(owner, id, alliance, visit);

  const [opened, setOpened] = useState<Opened>(() => ({ id, editor: open(), serial: 0 }));
  if (opened.id !== id) {
    const editor = open();
    setOpened({ id, editor, serial: opened.serial + Number(editor !== opened.editor) });
  }

  useEffect(() => {
    opened.editor.alliance = alliance;
  });

  const view = <PurchaseView key={opened.serial} id={id} />;
  return (
    <EditorContext value={opened.editor}>{id === 'basket' ? <FromBasket>{view}</FromBasket> : view}</EditorContext>
  );
}

/** A purchase, a quotation or a single enquiry. The first letter of the id says which. */
export default function PurchasePage(): ReactNode {
  const { id = '' } = useParams();
  const catalogue = useCatalogueQuery();
  const offered = useOfferedSupplies();
  const [repeatedId] = useParam(AGAIN_PARAM);

  if (id.startsWith('Q')) return <QuotationView number={id} />;
  if (id.startsWith('q')) return <EnquiryView />;
  if (!/^(P|new$|basket$)/.test(id)) return <NotFound />;
  if (id === 'new' && repeatedId) return <Repeating bookingId={repeatedId} />;

  const page = offered ? <EditedPurchase id={id} offered={offered} /> : <Loading />;
  return <Loaded query={catalogue}>{() => page}</Loaded>;
}
