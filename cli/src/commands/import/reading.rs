//! What all imports share: opening the files, the mapping, and reporting problems.

use super::{TableArgs, catalogue, counted};
use crate::client::Client;
use crate::commands::Context;
use crate::failure::Failure;
use crate::output::Output;
use clap::Args;
use millpool_locales::{Locale, Translator};
use millpool_messages::{Message, msg};
use millpool_proto::v1::{Catalogue, GetImportMappingRequest, PutImportMappingRequest};
use millpool_tables::write::Language;
use millpool_tables::{
    FILE_BYTES_MAX, FILES_MAX, Faulty, MAPPING_BYTES_MAX, Mapping, Problem, Review, Workbook,
};
use serde_json::{Value, json};
use std::io::Read as _;
use std::path::{Path, PathBuf};

/// Most problems that are printed for people; JSON has all of them.
const PRINTED_MAX: usize = 200;

/// The mapping flags of every import.
#[derive(Args, Clone, Debug, Default)]
pub(crate) struct MappingArgs {
    /// Read the table with the answers in this file, and save them for later imports
    #[arg(long, value_name = "FILE", help_heading = "Mapping")]
    mapping: Option<PathBuf>,
    /// Write suggested answers to this file (TOML, or JSON if it ends in .json) and import nothing
    #[arg(long, value_name = "FILE", help_heading = "Mapping")]
    write_mapping: Option<PathBuf>,
    /// Do not use the saved answers; with --mapping, replace them
    #[arg(long, help_heading = "Mapping")]
    no_saved_mapping: bool,
    /// Stop if a sheet or column with data is not read and no answer says so, or if a result is implausible
    #[arg(long, help_heading = "Mapping")]
    confirm_layout: bool,
    /// Problems are printed in Chinese.
    #[arg(skip)]
    chinese: bool,
}

/// The flags for orders that have errors.
#[derive(Args, Debug)]
pub(crate) struct FaultyArgs {
    /// Leave out the orders that have errors, and those that wait for them
    #[arg(long)]
    skip_errors: bool,
    /// Write the rows of those orders to this xlsx file, with the problem beside each
    #[arg(long, value_name = "FILE")]
    write_errors: Option<PathBuf>,
}

/// An import whose files are open.
pub(crate) struct Reading<'a> {
    pub(crate) book: Workbook,
    pub(crate) client: Client,
    pub(crate) catalogue: Catalogue,
    /// The saved answers, overridden by those of `--mapping`.
    pub(crate) mapping: Mapping,
    /// The problems of the orders that are left out.
    pub(crate) left_out: Vec<Problem>,
    errors_file: Option<&'a Path>,
    saved: Mapping,
    to_save: Option<Mapping>,
    kind: &'static str,
    /// The plant whose mapping is used; empty for the company's.
    plant_id: String,
    table: &'a TableArgs,
    args: &'a MappingArgs,
}

/// A file's content, cut off after one byte more than `most`.
fn read_file(path: &Path, most: usize) -> Result<Vec<u8>, Failure> {
    let (mut bytes, most) = (Vec::new(), most as u64 + 1);
    let read = match path.to_str() {
        Some("-") => std::io::stdin().take(most).read_to_end(&mut bytes),
        _ => std::fs::File::open(path).and_then(|file| file.take(most).read_to_end(&mut bytes)),
    };
    read.map_err(|error| format!("{}: {error}", path.display()))?;
    Ok(bytes)
}

pub(super) fn file_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

impl<'a> Reading<'a> {
    pub(crate) async fn open(
        kind: &'static str,
        table: &'a TableArgs,
        more: &[PathBuf],
        args: &'a MappingArgs,
        context: &mut Context<'_>,
    ) -> Result<Self, Failure> {
        Self::open_for_plant(kind, "", table, more, args, context).await
    }

    pub(crate) async fn open_for_plant(
        kind: &'static str,
        plant_id: &str,
        table: &'a TableArgs,
        more: &[PathBuf],
        args: &'a MappingArgs,
        context: &mut Context<'_>,
    ) -> Result<Self, Failure> {
        let paths = std::iter::once(&table.file).chain(more).take(FILES_MAX + 1);
        let files = paths
            .map(|path| Ok((file_name(path), read_file(path, FILE_BYTES_MAX)?)))
            .collect::<Result<Vec<_>, Failure>>()?;
        let files: Vec<_> = files.iter().map(|(name, bytes)| (name.as_str(), bytes.as_slice())).collect();
        let book = Workbook::read_all(&files).and_then(|book| match &table.sheet {
            Some(name) => book.only(name),
            None => Ok(book),
        });
        let book = book.map_err(|problem| args.invalid(&table.file, &[problem], &mut context.output))?;
        let given = match &args.mapping {
            Some(path) => Mapping::read(&read_file(path, MAPPING_BYTES_MAX)?)
                .map_err(|why| args.invalid(path, &[Problem::of_file(why)], &mut context.output))?,
            None => Mapping::default(),
        };
        let client = context.client()?;
        let catalogue = catalogue(&client).await?;
        let saved =
            if args.no_saved_mapping { Mapping::default() } else { saved(&client, kind, plant_id).await? };
        Ok(Self {
            book,
            client,
            catalogue,
            mapping: saved
                .with(&given)
                .confirming_layout(args.confirm_layout || (kind == "own" && args.write_mapping.is_some())),
            left_out: Vec::new(),
            errors_file: None,
            saved,
            to_save: None,
            kind,
            plant_id: plant_id.to_owned(),
            table,
            args,
        })
    }

    pub(crate) fn with(self, faulty: &'a FaultyArgs) -> Self {
        Self {
            mapping: self.mapping.skipping_errors(faulty.skip_errors),
            errors_file: faulty.write_errors.as_deref(),
            ..self
        }
    }

    /// Writes the faulty orders to their file. It replaces only an earlier file of this kind, and never the one that is imported.
    fn write_errors(&self, faulty: &Faulty) -> Result<(), Failure> {
        let Some(path) = self.errors_file.filter(|_| faulty.orders > 0) else { return Ok(()) };
        let failed = |why: String| Failure::from(format!("--write-errors {}: {why}", path.display()));
        if path.metadata().is_ok_and(|file| file.len() > 0) {
            let is_earlier = Workbook::read(&read_file(path, FILE_BYTES_MAX)?)
                .is_ok_and(|book| Faulty::is_workbook(&book));
            if !is_earlier || path.canonicalize().ok() == self.table.file.canonicalize().ok() {
                return Err(failed("the file exists; choose another name".to_owned()));
            }
        }
        let language = if self.args.chinese { Language::Chinese } else { Language::English };
        std::fs::write(path, faulty.workbook(language).map_err(failed)?)
            .map_err(|error| failed(error.to_string()))
    }

    /// The content of a valid table and its notes, which are printed for people. None after `--write-mapping`.
    pub(crate) fn checked<T>(
        &mut self,
        review: Review<T>,
        output: &mut Output,
    ) -> Result<Option<(T, Vec<String>)>, Failure> {
        if let Some(path) = self.args.write_mapping.as_ref().filter(|_| !review.decisions.is_empty()) {
            return self.write(path, &review, output).map(|()| None);
        }
        self.to_save =
            review.mapping_to_save(&self.saved).or_else(|| self.args.no_saved_mapping.then(Mapping::default));
        self.write_errors(&review.faulty)?;
        let content = review.content.ok_or_else(|| match self.invalid(&review.problems, output) {
            Failure::Usage(text) if review.faulty.can_be_left_out() => {
                let hint = msg!(
                    "table-cli-skip-errors",
                    "--skip-errors imports the other orders, and --write-errors FILE.xlsx writes these with their problems."
                );
                Failure::Usage(format!("{text}\n{}", self.args.text(&hint)))
            }
            failure => failure,
        })?;
        self.left_out = review.faulty.left_out;
        if !self.left_out.is_empty() {
            let heading = msg!(
                "table-cli-left-out",
                "Orders left out: {count}. --write-errors FILE.xlsx writes their rows.",
                count = review.faulty.orders
            );
            (self.args.text(&heading) + &self.args.listed(&self.left_out, output))
                .lines()
                .try_for_each(|line| output.notice(line))?;
        }
        if !output.json {
            review
                .notes
                .iter()
                .try_for_each(|note| output.notice(format!("note: {}", self.args.text(note))))?;
        }
        Ok(Some((content, review.notes.iter().map(Message::to_string).collect())))
    }

    fn write<T>(&self, path: &Path, review: &Review<T>, output: &mut Output) -> Result<(), Failure> {
        let (name, is_stdout) = (path.display(), path == Path::new("-"));
        let is_json = path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("json"))
            || (is_stdout && output.json);
        let text = if is_json { review.mapping_json() } else { review.mapping_toml(&self.catalogue) };
        if is_stdout {
            return Ok(text.lines().try_for_each(|line| output.line(line))?);
        }
        if path.is_file() && Mapping::read(&read_file(path, MAPPING_BYTES_MAX)?).is_err() {
            return Err(format!(
                "--write-mapping {name}: the file exists and is not a mapping; choose another name"
            )
            .into());
        }
        std::fs::write(path, text).map_err(|error| format!("--write-mapping {name}: {error}"))?;
        let uncertain = review.decisions.iter().filter(|decision| decision.is_open()).count();
        let (questions, errors): (Vec<_>, Vec<_>) =
            review.problems.iter().cloned().partition(|problem| problem.question);
        if output.json {
            return Ok(output.value(&json!({ "mapping": name.to_string(), "questions": problems_json(&questions), "errors": problems_json(&errors) }))?);
        }
        let count = counted(review.decisions.len(), "answer");
        output.line(format!(
            "Wrote {count} to {name}, {uncertain} of them uncertain. Check them, then import with --mapping {name}."
        ))?;
        if !errors.is_empty() {
            output.notice(format!(
                "With these answers the table still has {}:",
                counted(errors.len(), "problem")
            ))?;
            self.args.listed(&errors, output).lines().skip(1).try_for_each(|line| output.notice(line))?;
        }
        Ok(())
    }

    /// Saves the answers of `--mapping`. A failure is a notice, because the import itself has succeeded.
    pub(crate) async fn save(&self, output: &mut Output<'_>) -> Result<(), Failure> {
        let Some(mapping) =
            self.to_save.as_ref().filter(|_| self.args.mapping.is_some() && !self.table.dry_run)
        else {
            return Ok(());
        };
        let request = PutImportMappingRequest {
            kind: self.kind.to_owned(),
            plant_id: self.plant_id.clone(),
            mapping_json: mapping.to_json(),
            ..Default::default()
        };
        match self.client.put_import_mapping(request).await {
            Ok(_) if output.json => Ok(()),
            Ok(_) => Ok(output.notice("The mapping is saved for your next import.")?),
            Err(error) => Ok(output.notice(format!(
                "The mapping could not be saved, so pass --mapping next time too: {error}"
            ))?),
        }
    }

    pub(crate) fn invalid(&self, problems: &[Problem], output: &mut Output) -> Failure {
        self.args.invalid(&self.table.file, problems, output)
    }
}

async fn saved(client: &Client, kind: &str, plant_id: &str) -> Result<Mapping, Failure> {
    let text = match client
        .get_import_mapping(GetImportMappingRequest {
            kind: kind.to_owned(),
            plant_id: plant_id.to_owned(),
            ..Default::default()
        })
        .await
    {
        Ok(response) => response.mapping_json,
        // The import itself will refuse this role.
        Err(error) if error.is_denied() => String::new(),
        Err(error) => return Err(error.into()),
    };
    Mapping::read(text.as_bytes())
        .map_err(|why| format!("the saved mapping: {why}; --no-saved-mapping ignores it").into())
}

impl MappingArgs {
    /// The same flags, with problems printed in this language.
    pub(crate) fn in_locale(&self, locale: Locale) -> Self {
        Self { chinese: locale == Locale::Chinese, ..self.clone() }
    }

    pub(crate) fn text(&self, message: &Message) -> String {
        if self.chinese { Translator::of(Locale::Chinese).text(message) } else { message.to_string() }
    }

    /// The failure of a file with problems. With `--json` they are printed as JSON too.
    fn invalid(&self, file: &Path, problems: &[Problem], output: &mut Output) -> Failure {
        if output.json
            && let Err(error) = output.value(&json!({ "errors": problems_json(problems) }))
        {
            return error.into();
        }
        let heading = msg!("table-cli-problems", "{file}: {problems}; nothing was imported", file = file.display(), problems = counted(problems.len(), "problem"); count = problems.len());
        let mut text = self.text(&heading) + &self.listed(problems, output);
        if problems.iter().any(|problem| problem.question) {
            text.push('\n');
            text += &self.text(&msg!("table-cli-questions", "To answer, run the import with --write-mapping FILE, check that file, and pass it as --mapping FILE."));
        }
        Failure::Usage(text)
    }

    /// Problems on lines of their own.
    pub(crate) fn listed(&self, problems: &[Problem], output: &Output) -> String {
        let (mut text, chinese) =
            (String::new(), Translator::new(Locale::Chinese, output.clock.zone.clone()));
        for problem in problems.iter().take(PRINTED_MAX) {
            let mut problem = problem.clone();
            if self.chinese {
                problem.message = Message::verbatim(chinese.text(&problem.message));
            }
            text += &format!("\n  {problem}");
        }
        if problems.len() > PRINTED_MAX {
            text += &format!("\n  and {} more; --json lists all", problems.len() - PRINTED_MAX);
        }
        text
    }
}

pub(crate) fn problems_json(problems: &[Problem]) -> Value {
    let one = |Problem { sheet, row, column, header, message, question }: &Problem| {
        json!({
            "sheet": sheet, "row": row, "column": column, "header": header, "message": message.english(),
            "typed_message": message, "question": question,
        })
    };
    problems.iter().map(one).collect()
}
