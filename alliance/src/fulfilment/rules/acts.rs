//! Applying a person's step.

use super::access::Denial;
use super::*;
use crate::base::stored_text::dashed;
use crate::orders::agreement::not_fixable;
use crate::orders::arrange::Layout;
use crate::orders::details::{DRAWING_BYTES_MAX, Drawing, check_drawing_name_in};

const TEXT_LENGTH_MAX: usize = 500;
const FILES_MAX: i64 = 6;
/// Most messages of one company about one booking.
const MESSAGES_MAX: usize = 100;
/// Most bytes of one company's messages in all timelines.
const MESSAGE_BYTES_MAX: usize = 16 << 20;

impl Act {
    /// Refuses text and files that are missing or break a limit.
    pub fn check(&self) -> Result<(), Refusal> {
        self.check_in(Format::NEWEST)
    }

    pub(super) fn check_in(&self, format: Format) -> Result<(), Refusal> {
        use Action::*;
        let needs_text = matches!(
            self.action,
            DeclineJob
                | RejectFirstArticle
                | RejectParts
                | Object
                | ReportLost
                | Rule
                | StopJob
                | ClaimDamages
        ) || self.action == Message && self.files.is_empty();
        let needs_file = matches!(self.action, AttachInspection | OpenDrawing);

        lines("text", &self.text, needs_text.into(), TEXT_LENGTH_MAX)?;
        within("files (count)", self.files.len() as i64, needs_file.into(), FILES_MAX)?;
        for (index, file) in self.files.iter().enumerate() {
            check_drawing_name_in(format, &format!("files[{index}].name"), &file.name)?;
            within(
                format_args!("files[{index}].bytes"),
                file.bytes.try_into().unwrap_or(i64::MAX),
                1,
                DRAWING_BYTES_MAX as i64,
            )?;
        }
        Ok(())
    }
}

/// What a person adds to the timeline with a step.
pub(super) struct Words<'a> {
    /// None for an exception, which the outcome record names.
    pub(super) action: Option<Action>,
    pub(super) text: &'a str,
    pub(super) files: &'a [Drawing],
}

impl State {
    /// Takes a person's step.
    pub(crate) fn act(&mut self, caller: &Caller, act: &Act, layout: &Layout) -> Result<(), Refusal> {
        if act.fen_per_piece != 0 {
            self.require(Feature::FixedPrices, "fen_per_piece")?;
            if act.action != Action::Counter {
                return Err(not_fixable(act.fen_per_piece));
            }
        }

        match self.as_stop(act) {
            Some(stop) => self.take_exception(caller, &stop),
            None if act.action.is_exception() => self.take_exception(caller, act),
            None if act.names_remedy() => self.reject_for_remedy(caller, act),
            None => self.take_normal_step(caller, act, layout),
        }
    }

    pub(super) fn take_normal_step(
        &mut self,
        caller: &Caller,
        act: &Act,
        layout: &Layout,
    ) -> Result<(), Refusal> {
        let fen_per_piece = (act.fen_per_piece != 0).then_some(act.fen_per_piece);
        let words = Words { action: Some(act.action), text: &act.text, files: &act.files };
        let permit = |state: &State, t: &Traveller, party: &Party, subject| {
            state.permit(t, party, act.action, subject)
        };
        self.take(caller, (act.booking, act.subject), words, permit, |state, t, _, subject| {
            act.check_in(state.format)?;
            if act.action == Action::Counter {
                state.check_fixable(act, fen_per_piece)?;
                state.propose_price(act.booking, act.subject, fen_per_piece);
            }

            match state.regime(t.booking) {
                Regime::Current | Regime::FairOnly => state.take_fair_step(t, subject, act, layout),
                Regime::LinesOnly | Regime::Basic => state.take_basic_step(t, subject, act, layout),
            }
        })?;

        self.note_readiness(act);
        Ok(())
    }

    /// Takes a step on a subject if `permit` allows it. The first event that `apply` logs is the step's own.
    pub(super) fn take(
        &mut self,
        caller: &Caller,
        (booking, id): (BookingId, u32),
        Words { action, text, files }: Words<'_>,
        permit: impl FnOnce(&State, &Traveller, &Party, Subject) -> Result<(), Denial>,
        apply: impl FnOnce(&mut State, &mut Traveller, &Party, Subject) -> Result<(), Refusal>,
    ) -> Result<(), Refusal> {
        let unknown = || Refusal::unknown_booking(&booking);
        let edit = |state: &mut State, t: &mut Traveller| {
            let party = state.party(caller, t).ok_or_else(unknown)?;
            // An answer is late by its deadline, whether or not a tick has come since.
            state.expire(t);
            let subject = t.subject(id).filter(|_| party.sees(t, id)).ok_or(Denial::Unknown);
            let subject = subject.and_then(|subject| permit(state, t, &party, subject).map(|()| subject));
            let subject = subject.map_err(|denial| denial.refusal(id, state.open_steps(t, &party, id)))?;
            let first = t.timeline.len();
            apply(state, t, &party, subject)?;
            let Some(event) = t.timeline.get_mut(first).map(Arc::make_mut) else { return Ok(()) };
            (event.action, event.author) = (action, Some(party.account.clone()));
            if action != Some(Action::OpenDrawing) {
                (event.text, event.files, event.uploader) =
                    (text.to_owned(), files.to_vec(), Some(caller.id.clone()));
            }
            if event.content_bytes() > 0 {
                // Text and files on an event for the whole order are not for the other plants.
                if event.subject == 0 {
                    let (summary, at) = (event.summary.clone(), event.at);
                    let others: Vec<_> = event
                        .members
                        .extract_if(.., |id| Account::Member(id.clone()) != party.account)
                        .collect();
                    if !others.is_empty() {
                        t.log(at, 0, summary).members = others;
                    }
                }
                state.check_quota(t, &party.account, action)?;
            }
            Ok(())
        };
        self.edit_traveller(booking, edit).unwrap_or_else(|| Err(unknown()))
    }

    /// The names of the steps that a party can take on a subject, as the command line has them; None under the basic rules.
    fn open_steps(&self, t: &Traveller, party: &Party, id: u32) -> Option<Vec<String>> {
        if !self.is_fair(t.booking) {
            return None;
        }

        Some(self.actions(t, party, id).into_iter().map(|action| dashed(&format!("{action:?}"))).collect())
    }

    /// Other steps have twice the room of messages, so that chatting cannot block a decline or a rejection.
    fn check_quota(&self, t: &Traveller, author: &Account, action: Option<Action>) -> Result<(), Refusal> {
        let room = if matches!(action, Some(Action::Message | Action::AttachInspection)) { 1 } else { 2 };
        let count = t
            .timeline
            .iter()
            .filter(|event| event.author.as_ref() == Some(author) && event.content_bytes() > 0)
            .count();
        let message = if count > room * MESSAGES_MAX {
            msg!(
                "messages-of-booking-full",
                "your company has written its {most} messages about this booking",
                most = MESSAGES_MAX
            )
        } else if self
            .fulfilment
            .content_bytes
            .get(author)
            .is_some_and(|bytes| *bytes >= room * MESSAGE_BYTES_MAX)
        {
            msg!(
                "messages-of-company-full",
                "your company's messages fill their {most} bytes; room returns as old timelines expire",
                most = MESSAGE_BYTES_MAX
            )
        } else {
            return Ok(());
        };
        Err(Refusal::new(Reason::WrongStatus, message))
    }

    /// Applies a permitted step that is the same in every regime.
    pub(super) fn take_step(
        &mut self,
        t: &mut Traveller,
        subject: Subject,
        act: &Act,
    ) -> Result<(), Refusal> {
        match (subject, act.action) {
            (Subject::Job(j), Action::DeclineJob) => {
                let cause = if self.binds(&t.jobs[j]) { EndCause::TakenBack } else { EndCause::Declined };
                self.give_up(t, j, cause);
                t.jobs[j].acknowledge_by = 0;
            }
            (Subject::Job(j), Action::Counter) => {
                self.counter(t, j, act)?;
                self.note_counter(t, j);
                if t.jobs[j].stage == JobStage::Accepted && !self.binds(&t.jobs[j]) {
                    t.jobs[j].stage = JobStage::Offered;
                }
            }
            (Subject::Job(j), Action::ApproveCounter) => self.approve_counter(t, j, act)?,
            (Subject::Job(j), Action::RefuseCounter) => self.refuse_counter(t, j),
            (Subject::Job(j), Action::FixPlant) => {
                t.log(self.now, act.subject, msg!("event-plant-fixed", "The buyer fixed the plant"));
                self.offer(t, j);
            }
            (Subject::Job(j), Action::ReportMaterialMissing) => self.miss_material(t, t.jobs[j].lot)?,
            (Subject::Job(j), Action::WithdrawReport) => self.withdraw_report(t, j)?,
            (Subject::Job(j), Action::OpenDrawing) => self.note_reader(t, j, act)?,
            (Subject::Job(j), _) => {
                let first_article_by =
                    self.buyer_deadline(t, self.now, self.fulfilment_rules().first_article_s);
                let revision = t.drawing_revision();
                let summary = self.mark_job(&mut t.jobs[j], (revision, first_article_by), act)?;
                t.log(self.now, act.subject, summary);
            }
            (Subject::Lot(id), _) => self.decide_unplaced(t, id, act)?,
            // Each regime takes these steps itself.
            (Subject::Transfer(_) | Subject::Rejection(_), _) => {}
            (Subject::HeldReport(h), Action::ConfirmReport) => self.confirm_report(t, h)?,
            (Subject::HeldReport(h), _) => self.discard_report(t, h),
        }
        Ok(())
    }

    /// The steps that change nothing but their job, with the current revision and the deadline for a first article. Returns what happened.
    fn mark_job(&self, job: &mut Job, (revision, by): (u32, i64), act: &Act) -> Result<Message, Refusal> {
        let plant = self.plant_name(&job.plant);
        Ok(match act.action {
            Action::AcceptJob => {
                (job.stage, job.review_by, job.counter) = (JobStage::Accepted, 0, None);
                msg!("event-job-accepted", "{plant} accepted the job", plant)
            }
            Action::Acknowledge if !job.is_current() => {
                job.acknowledge_by = 0;
                msg!("event-end-acknowledged", "{plant} acknowledged the end of its job", plant)
            }
            Action::Acknowledge => {
                if act.drawing_revision != revision {
                    let accepted =
                        msg!("accepted-drawing-revision", "{revision}, the current revision", revision);
                    return Err(Refusal::of_field(
                        Reason::RevisionMismatch,
                        "drawing_revision",
                        act.drawing_revision,
                        accepted,
                    ));
                }
                job.drawing_revision = revision;
                msg!(
                    "event-drawing-acknowledged",
                    "{plant} acknowledged drawing revision {revision}",
                    plant,
                    revision
                )
            }
            Action::SubmitFirstArticle => {
                (job.first_article, job.first_article_by) = (Some(FirstArticle::Submitted), by);
                msg!("event-first-article", "{plant} submitted the first article; answer by {by}", plant, by)
            }
            Action::ApproveFirstArticle => {
                job.first_article = Some(FirstArticle::Approved);
                msg!("event-first-article-approved", "The first article was approved")
            }
            Action::RejectFirstArticle => {
                job.first_article = Some(FirstArticle::Required);
                msg!("event-first-article-rejected", "The first article was rejected")
            }
            Action::AttachInspection => {
                msg!("event-inspection", "{plant} attached an inspection report", plant)
            }
            _ => msg!("event-message", "Message about the job at {plant}", plant),
        })
    }

    fn note_reader(&self, t: &mut Traveller, j: usize, act: &Act) -> Result<(), Refusal> {
        let (job, drawing) = (&t.jobs[j], &act.files[0]);
        if !t.revisions.iter().any(|revision| revision.drawings.contains(drawing)) {
            return Err(Refusal::unknown("files[0]", &drawing.name));
        }
        if !t
            .readers
            .iter()
            .any(|reader| reader.plant == job.plant && reader.drawing.sha256 == drawing.sha256)
        {
            let summary = msg!(
                "event-drawing-opened",
                "{plant} opened {name}",
                plant = self.plant_name(&job.plant),
                name = drawing.name
            );
            t.readers.push(DrawingReader {
                plant: job.plant.clone(),
                member: job.member.clone(),
                drawing: drawing.clone(),
                at: self.now,
            });
            t.log(self.now, act.subject, summary);
        }
        Ok(())
    }
}
