import { Button } from 'antd';
import { lazy, type ReactNode, Suspense, useState } from 'react';
import { Link, useNavigate } from 'react-router';
import { useCatalogue } from '../../api/catalogue';
import { useFulfilmentRules } from '../../api/policy';
import { usePerson } from '../../auth/session';
import { useCompany } from '../../fulfilment/api';
import type { Option } from '../../gen/millpool/v1/booking_pb';
import { useT } from '../../i18n';
import { useServerText } from '../../i18n/server';
import { holdsProgram } from '../../inspect/files';
import { useStore } from '../../lib/store';
import { type Draft, withDefaults } from '../../orders/form/draft';
import { DrawingFields } from '../../orders/form/DrawingFields';
import { DraftContext } from '../../orders/form/Field';
import { LimitFields } from '../../orders/form/LimitFields';
import { PartFields } from '../../orders/form/PartFields';
import { fieldOf, readDraft } from '../../orders/form/read';
import { RouteFields } from '../../orders/form/RouteFields';
import { freshDraft, savedDraft } from '../../orders/form/savedDraft';
import { SupplyFields } from '../../orders/form/SupplyFields';
import { useUploads } from '../../orders/form/uploads';
import { PartPicker } from '../../parts/PartPicker';
import { isTable } from '../../tables/files';
import { Page } from '../../ui/Page';
import { drop } from '../import/handover';
import { QuotePanel } from './QuotePanel';
import { useQuote } from './useQuote';
import './quote.css';

const AddDialog = lazy(() => import('../../basket/AddDialog'));
const SingleQuotationDialog = lazy(() => import('../../basket/SingleQuotationDialog'));
const AskDialog = lazy(() => import('../../enquiries/AskDialog'));
const Checkout = lazy(() => import('./Checkout'));

export default function QuotePage(): ReactNode {
  const [t, server, person, navigate, { materials }] = [
    useT(),
    useServerText(),
    usePerson(),
    useNavigate(),
    useCatalogue(),
  ];
  const store = savedDraft(person);
  const [draft, uploads] = [withDefaults(useStore(store), useFulfilmentRules()), useUploads(store)];
  const [chosen, setChosen] = useState<Option>();
  const [dialog, setDialog] = useState<'enquiry' | 'basket' | 'quotation'>();
  const close = (): void => setDialog(undefined);
  const site = useCompany().data?.company?.sites[0];
  const [blanks, setBlanks] = useState(0);
  const { order, missing, errors } = readDraft(draft, materials, t);
  const quote = useQuote(order);
  const field = quote.problem && fieldOf(quote.problem.field, draft);
  if (quote.problem && field) errors[field] = server.problem(quote.problem, { atField: true });
  const change = (changes: Partial<Draft>): void => store.set({ ...store.get(), ...changes });

  function take(files: File[]): void {
    if (files.length === 0 || !files.every(isTable)) return uploads.add(files);
    void holdsProgram(files[0]!).then((isProgram) => {
      if (isProgram) return uploads.add(files);
      drop(files);
      void navigate('/import');
    });
  }

  function fillContact(): void {
    if (site && !draft.address && !draft.contactPhone)
      change({
        address: site.address,
        contactPhone: site.contactPhone,
        contactName: site.contactName || draft.contactName,
      });
  }

  function choose(option: Option): void {
    fillContact();
    setChosen(option);
  }

  function ask(): void {
    fillContact();
    setDialog('enquiry');
  }

  function clear(): void {
    uploads.list.forEach(uploads.remove);
    store.set(freshDraft(person));
    setBlanks(blanks + 1);
  }

  /** The parts of one purchase mostly share their date and supplies. */
  function nextPart(): void {
    clear();
    change({ due: draft.due, supplies: draft.supplies, options: { handover: draft.options.handover } });
    window.scrollTo(0, 0);
  }

  const hint = (
    <>
      {t(
        'Describe the part, and compare prices and dates as you type. Many orders? ',
        '填写零件信息，实时比较价格和交期。订单较多？',
      )}
      <Link to="/import">{t('Import a spreadsheet', '从 Excel 导入')}</Link>
    </>
  );
  return (
    <div
      className="quote-page"
      onDragOver={(event) => event.dataTransfer.types.includes('Files') && event.preventDefault()}
      onDrop={(event) => {
        if (event.dataTransfer.files.length === 0) return;
        event.preventDefault();
        take([...event.dataTransfer.files]);
      }}
    >
      <Page title={t('Get a quote', '在线报价')} hint={hint}>
        <DraftContext value={{ draft, change, missing, errors }}>
          <div className="quote-columns">
            <div className="stack" key={blanks}>
              <section className="panel draft-fields">
                <div className="quote-head">
                  <h2>{t('Part', '零件')}</h2>
                  <Button type="text" size="small" onClick={clear}>
                    {t('Start over', '清空重填')}
                  </Button>
                </div>
                <PartPicker />
                <DrawingFields uploads={uploads} onFiles={take} />
                <PartFields />
                <SupplyFields />
                <LimitFields />
              </section>
              <section className="panel draft-fields">
                <div className="quote-head">
                  <h2>{t('Route', '工艺路线')}</h2>
                  <Button size="small" disabled={uploads.isBusy} onClick={ask}>
                    {t('I do not know the times', '不知道工时？向工厂询价')}
                  </Button>
                </div>
                <RouteFields />
              </section>
            </div>
            <QuotePanel
              quote={quote}
              isComplete={order !== undefined}
              isUploading={uploads.isBusy}
              onChoose={choose}
              onKeep={setDialog}
            />
          </div>
          <Suspense>
            {dialog === 'enquiry' && <AskDialog onClose={close} />}
            {dialog === 'basket' && <AddDialog draft={draft} onAdded={nextPart} onClose={close} />}
            {dialog === 'quotation' && <SingleQuotationDialog draft={draft} onClose={close} />}
            {chosen && order && (
              <Checkout order={order} chosen={chosen} quote={quote} onClose={() => setChosen(undefined)} />
            )}
          </Suspense>
        </DraftContext>
      </Page>
    </div>
  );
}
