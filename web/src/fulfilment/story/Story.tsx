import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { useCatalogue } from '../../api/catalogue';
import { Action, type Fulfilment, JobStage, type PartTransfer, type Todo } from '../../gen/millpool/v1/fulfilment_pb';
import { DisagreementKind } from '../../gen/millpool/v1/outcome_pb';
import { useT } from '../../i18n';
import { Section } from '../../ui/Section';
import { Actions, MoreActions } from '../Actions';
import { ClaimNote } from '../ClaimNote';
import { awaitsReceipt } from '../delivery/lines';
import { DisagreementNote } from '../DisagreementNote';
import { notePath, useLotPath } from '../paths';
import { Delays, Movements, Waits } from '../Record';
import { disagreementOf, isContested, type Subject, targetOf } from '../steps';
import { RejectionHead, Summary, TransferFacts, TransferHead } from '../Summary';
import { choicesBeside, isDisagreement, nextSteps } from '../todos';
import { lotName, stopName } from '../words';
import { JobStep } from './JobStep';
import { sequenceOf } from './sequence';
import './story.css';

/** The dialog that receives a delivery includes these. */
const INSPECTION = [Action.ACCEPT_PARTS, Action.REJECT_PARTS];
const BEGUN = [JobStage.RUNNING, JobStage.FINISHED];

interface Props {
  subject: Subject;
  fulfilment: Fulfilment;
}

function linesOf({ subject, fulfilment }: Props): Todo[] {
  return nextSteps(fulfilment).filter(({ subjectId }) => subjectId === targetOf(subject).id);
}

/** A subject with the actions that the rest of the page does not offer. */
function Row({ children, ...props }: Props & { children: ReactNode }): ReactNode {
  const { actions: all, more } = choicesBeside(props.subject, linesOf(props));
  const isOnItsWay = nextSteps(props.fulfilment).some(
    ({ bookingId, transfer }) => bookingId === props.subject.bookingId && awaitsReceipt(transfer),
  );
  const actions = all.filter((action) => !(isOnItsWay && INSPECTION.includes(action)));

  return (
    <div className={actions.length === 0 ? 'story-row menu-only' : 'story-row'}>
      <div className="subject">{children}</div>
      <div className="subject-actions">
        <Actions subject={props.subject} actions={actions} />
        <MoreActions subject={props.subject} actions={more} />
      </div>
    </div>
  );
}

function TransferStep({ transfer }: { transfer: PartTransfer }): ReactNode {
  const [t, names] = [useT(), useCatalogue()];
  const to = stopName(transfer.to, t, names.outsideStepName);
  return (
    <details>
      <summary className="row">
        <TransferHead transfer={transfer} />
        <span className="muted">{t(`to ${to}`, `发往${to}`)}</span>
      </summary>
      <div className="subject">
        <TransferFacts transfer={transfer} />
        <Link to={notePath(transfer)}>{t('Delivery note', '送货单')}</Link>
      </div>
    </details>
  );
}

function progressOf({ rejection, heldReport, transfer, job }: Subject): 'done' | 'current' | undefined {
  if (rejection) return rejection.remedy || rejection.piecesOverruled ? 'done' : 'current';
  if (heldReport) return 'current';
  if (transfer?.receivedAtS || job?.stage === JobStage.FINISHED) return 'done';
  return transfer?.sentAtS || job?.stage === JobStage.RUNNING ? 'current' : undefined;
}

function SettledClaims({ subject, fulfilment }: Props): ReactNode {
  const t = useT();
  const { id, actions } = targetOf(subject);
  const claims = fulfilment.claims.filter(({ subjectId, settledAtS }) => subjectId === id && settledAtS > 0);
  const damages = claims.findLast(({ kind }) => kind === DisagreementKind.DAMAGES);

  return (
    <>
      {claims.map((claim, index) => (
        <ClaimNote key={index} claim={claim} />
      ))}
      {damages && actions.includes(Action.RULE) && !isContested(subject) && (
        <div>
          <Actions
            subject={{ ...subject, claim: damages }}
            actions={[Action.RULE]}
            label={t('Correct the damages', '更正赔偿金额')}
          />
        </div>
      )}
    </>
  );
}

function Step(props: Props): ReactNode {
  const [{ subject, fulfilment }, lines] = [props, linesOf(props)];
  const { rejection, heldReport, transfer, job } = subject;

  function facts(): ReactNode {
    if (rejection) return <RejectionHead rejection={rejection} plant={job?.plantName} />;
    if (heldReport) return <Summary subject={subject} />;
    if (transfer) return <TransferStep transfer={transfer} />;
    return <JobStep job={job!} order={fulfilment.order} isNext={lines.length > 0} />;
  }

  return (
    <li className={isContested(subject) ? 'current' : progressOf(subject)}>
      <Row {...props}>
        {facts()}
        {!lines.some(isDisagreement) && <DisagreementNote disagreement={disagreementOf(subject)} />}
        <SettledClaims {...props} />
      </Row>
    </li>
  );
}

/** Before work begins on a plant's own material, there are no pieces to locate. */
function hasPiecesIn({ order, jobs, transfers }: Fulfilment, lotId: string): boolean {
  const isBegun = jobs.some(({ bookingId, stage }) => bookingId === lotId && BEGUN.includes(stage));
  const hasMoved = transfers.some(({ bookingId, sentAtS }) => bookingId === lotId && sentAtS > 0n);

  return !order?.supplies?.material || isBegun || hasMoved;
}

function Lot({ fulfilment, lotId, isOnly }: { fulfilment: Fulfilment; lotId: string; isOnly: boolean }): ReactNode {
  const [t, pathOf] = [useT(), useLotPath()];
  const subject = { bookingId: lotId, lot: fulfilment.lots.find(({ bookingId }) => bookingId === lotId) };
  const name = lotName(lotId, t);
  const hasPieces = hasPiecesIn(fulfilment, lotId);
  const located = subject.lot && !hasPieces ? { ...subject, lot: { ...subject.lot, piecesThere: 0 } } : subject;
  const waits = fulfilment.waits.filter(({ bookingId }) => bookingId === lotId);

  return (
    <div className="story-lot" role="group" aria-label={name}>
      {(subject.lot || !isOnly || waits.length > 0) && (
        <Row subject={subject} fulfilment={fulfilment}>
          <div className="row">
            {!isOnly && <h3>{subject.lot ? name : <Link to={pathOf(lotId)}>{name}</Link>}</h3>}
            {!hasPieces && t('No pieces yet', '尚无工件')}
            <Summary subject={located} />
          </div>
          <Waits waits={waits} />
        </Row>
      )}
      <ol>
        {sequenceOf(fulfilment, lotId).map((step) => (
          <Step key={targetOf(step).id} subject={step} fulfilment={fulfilment} />
        ))}
      </ol>
    </div>
  );
}

/** One list of steps for each lot, under who has it now and whom it waits for. A plant sees its own steps. */
export function Story({ fulfilment }: { fulfilment: Fulfilment }): ReactNode {
  const [t, { lots, jobs, transfers }] = [useT(), fulfilment];
  const lotIds = [...new Set([...lots, ...jobs, ...transfers].map(({ bookingId }) => bookingId))];
  return (
    <Section title={t('Progress', '生产进度')}>
      {lotIds.map((lotId) => (
        <Lot key={lotId} fulfilment={fulfilment} lotId={lotId} isOnly={lotIds.length === 1} />
      ))}
      <Delays fulfilment={fulfilment} />
      <Movements fulfilment={fulfilment} />
    </Section>
  );
}
