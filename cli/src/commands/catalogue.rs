//! `millpool catalogue`: the alliance's names for machine classes, materials and outside steps.

use super::Context;
use super::repeat::RepeatArgs;
use crate::failure::Failure;
use crate::output::{Output, Sheet, Tone};
use clap::{Args, Subcommand, ValueEnum};
use millpool_proto::v1::{
    Catalogue, CatalogueEntry, GetCatalogueRequest, PutCatalogueRequest, PutCatalogueResponse,
};
use millpool_tables::text::fold;
use millpool_tables::values::list;

/// The catalogue's commands.
#[derive(Subcommand, Debug)]
pub(crate) enum CatalogueCommand {
    /// List the catalogue
    Show {
        /// Only this kind
        kind: Option<Kind>,
        /// Only entries with a name or group that contains this text
        #[arg(long, value_name = "TEXT", default_value = "")]
        find: String,
    },
    /// Add an entry, or add aliases or a group to an existing one (operators only)
    #[command(after_help = "\
Examples:
  millpool catalogue add class deep-hole-drill --alias '深孔钻,gun drill'
  millpool catalogue add material 35SiMn --group alloy-steel
  millpool catalogue add step laser-hardening --alias 激光淬火")]
    Add(AddArgs),
    /// Remove an entry by its id, or one alias (operators only). Names that machines use cannot be removed
    Remove(EntryArgs),
}

/// A section of the catalogue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Kind {
    /// Machine classes
    Class,
    /// Material groups and grades
    Material,
    /// Outside steps
    Step,
}

impl Kind {
    fn name(self) -> &'static str {
        match self {
            Kind::Class => "class",
            Kind::Material => "material",
            Kind::Step => "step",
        }
    }

    fn of(self, catalogue: &mut Catalogue) -> &mut Vec<CatalogueEntry> {
        match self {
            Kind::Class => &mut catalogue.classes,
            Kind::Material => &mut catalogue.materials,
            Kind::Step => &mut catalogue.outside_steps,
        }
    }
}

/// One entry.
#[derive(Args, Debug)]
pub(crate) struct EntryArgs {
    /// The kind of entry
    kind: Kind,
    /// The entry's id or an alias
    name: String,
    #[command(flatten)]
    repeat: RepeatArgs,
}

/// What to add.
#[derive(Args, Debug)]
pub(crate) struct AddArgs {
    #[command(flatten)]
    entry: EntryArgs,
    /// Aliases for the entry; repeatable
    #[arg(long, value_name = "NAME,...")]
    alias: Vec<String>,
    /// The material group that it belongs to, e.g. aluminium; '' for none
    #[arg(long, value_name = "NAME")]
    group: Option<String>,
}

/// Runs `catalogue`.
pub(crate) async fn run(command: &CatalogueCommand, context: &mut Context<'_>) -> Result<(), Failure> {
    match command {
        CatalogueCommand::Show { kind, find } => show(*kind, &key(find), context).await,
        CatalogueCommand::Add(args) => edit(&args.entry, context, |entries| Ok(add(args, entries))).await,
        CatalogueCommand::Remove(args) => edit(args, context, |entries| remove(args, entries)).await,
    }
}

/// The form in which the server compares names.
fn key(name: &str) -> String {
    fold(name).replace([' ', '-', '_', '(', ')'], "")
}

fn names(entry: &CatalogueEntry) -> impl Iterator<Item = &String> {
    std::iter::once(&entry.id).chain(&entry.aliases)
}

/// The index of the entry with this id or alias.
pub(super) fn position(entries: &[CatalogueEntry], name: &str) -> Option<usize> {
    let name = key(name);
    entries.iter().position(|entry| names(entry).any(|known| key(known) == name))
}

async fn show(only: Option<Kind>, part: &str, context: &mut Context<'_>) -> Result<(), Failure> {
    let mut answer = context.client()?.get_catalogue(GetCatalogueRequest::default()).await?;
    let mut sheet = Sheet::new(&["KIND", "ID", "GROUP", "ALIASES"]);
    for &kind in Kind::value_variants() {
        let entries = kind.of(answer.catalogue.get_or_insert_default());
        entries.retain(|entry| {
            only.is_none_or(|only| only == kind)
                && names(entry).chain([&entry.group]).any(|name| key(name).contains(part))
        });
        for entry in entries.iter() {
            sheet.toned(vec![
                (Tone::Faint, kind.name().to_owned()),
                (Tone::Strong, entry.id.clone()),
                (Tone::Plain, entry.group.clone()),
                (Tone::Plain, entry.aliases.join(", ")),
            ]);
        }
    }
    context.output.answer("GetCatalogueResponse", &answer, |output: &mut Output| match sheet.is_empty() {
        true => Ok(output.line("No entry matches.")?),
        false => Ok(output.sheet(&sheet)?),
    })
}

/// Reads the catalogue, lets `change` edit one section and describe the result, and stores it if it differs.
async fn edit(
    args: &EntryArgs,
    context: &mut Context<'_>,
    change: impl FnOnce(&mut Vec<CatalogueEntry>) -> Result<String, Failure>,
) -> Result<(), Failure> {
    let ((request_id, _), client) = (context.request(&args.repeat), context.client()?);
    let known = client.get_catalogue(GetCatalogueRequest::default()).await?;
    let mut catalogue = known.catalogue.clone().unwrap_or_default();
    let result = change(args.kind.of(&mut catalogue))?;
    let (expected_revision, catalogue) = (catalogue.revision, Some(catalogue));
    let answer = match catalogue == known.catalogue {
        true => PutCatalogueResponse { header: known.header, catalogue },
        false => {
            client.put_catalogue(PutCatalogueRequest { request_id, catalogue, expected_revision }).await?
        }
    };
    context.output.answer("PutCatalogueResponse", &answer, |output| Ok(output.line(result)?))
}

fn add(args: &AddArgs, entries: &mut Vec<CatalogueEntry>) -> String {
    let name = args.entry.name.trim();
    // An unknown group goes to the server as typed, which answers with suggestions.
    let group =
        args.group.as_ref().map(|group| position(entries, group).map_or(group, |at| &entries[at].id).clone());
    let at = position(entries, name).unwrap_or_else(|| {
        entries.push(CatalogueEntry { id: name.to_owned(), ..CatalogueEntry::default() });
        entries.len() - 1
    });
    let entry = &mut entries[at];
    if let Some(group) = group {
        entry.group = group;
    }
    for alias in list(&args.alias.join(",")) {
        if names(entry).all(|known| key(known) != key(&alias)) {
            entry.aliases.push(alias);
        }
    }
    let mut result = format!("The catalogue has the {} {}", args.entry.kind.name(), entry.id);
    if !entry.group.is_empty() {
        result += &format!(" in the group {}", entry.group);
    }
    if !entry.aliases.is_empty() {
        result += &format!(", also called {}", entry.aliases.join(", "));
    }
    result + "."
}

fn remove(args: &EntryArgs, entries: &mut Vec<CatalogueEntry>) -> Result<String, Failure> {
    let (kind, name) = (args.kind.name(), &args.name);
    let Some(at) = position(entries, name) else {
        let absent =
            format!("the catalogue has no {kind} '{name}'; 'millpool catalogue show {kind}' lists them");
        // The earlier try may have removed it.
        return if args.repeat.is_repeated() { Ok(absent) } else { Err(absent.into()) };
    };
    let id = entries[at].id.clone();
    if key(&id) != key(name) {
        entries[at].aliases.retain(|alias| key(alias) != key(name));
        return Ok(format!("Removed the alias {name} of the {kind} {id}."));
    }
    if let Some(member) = entries.iter().find(|entry| entry.group == id) {
        return Err(format!(
            "{id} is the group of {}; remove its grades or change their --group first",
            member.id
        )
        .into());
    }
    entries.remove(at);
    Ok(format!("Removed the {kind} {id}."))
}
