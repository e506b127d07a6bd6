//! The links, paths, `make` targets and services that the Markdown files name exist.

use crate::markdown::Page;
use crate::repository::{has_extension, read, sample, walk, workspace};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Component, Path, PathBuf};

/// A name with one of these extensions is a file of the repository, even without its folder.
const SOURCE_EXTENSIONS: [&str; 8] = ["ftl", "md", "mk", "proto", "py", "rs", "ts", "tsx"];

/// What a page can refer to. Paths are relative to the repository's root.
struct Index {
    /// What the `.gitignore` files list. It is never read, so a built checkout and a fresh one give the same result.
    ignored: Vec<PathBuf>,
    paths: BTreeSet<PathBuf>,
    pages: BTreeMap<PathBuf, Page>,
    make_targets: BTreeSet<String>,
    services: BTreeSet<String>,
}

impl Index {
    fn of(root: &Path) -> Index {
        let relative = |path: &Path| path.strip_prefix(root).unwrap().to_owned();
        let is_skipped = |path: &Path| {
            let mut folders = path.ancestors().skip(1).take_while(|folder| folder.starts_with(root));
            path.ends_with(".git")
                || path.join("CACHEDIR.TAG").exists()
                || folders.any(|folder| ignored_in(folder).iter().any(|ignored| ignored == path))
        };
        let found = walk(root, &is_skipped);
        let folders = found.iter().map(PathBuf::as_path).chain([root]);
        let ignored = folders.flat_map(ignored_in).map(|path| relative(&path)).collect();
        let paths: BTreeSet<PathBuf> = found.iter().map(|path| relative(path)).collect();
        let (mut pages, mut make_targets, mut services) = (BTreeMap::new(), BTreeSet::new(), BTreeSet::new());
        for path in &paths {
            if has_extension(path, "md") {
                pages.insert(path.clone(), Page::parse(&read(&root.join(path))));
            } else if path.ends_with("Makefile") || has_extension(path, "mk") {
                make_targets
                    .extend(read(&root.join(path)).lines().flat_map(defined_targets).map(str::to_owned));
            } else if path.starts_with("proto") && has_extension(path, "proto") {
                let name = |line: &str| Some(line.strip_prefix("service ")?.split(' ').next()?.to_owned());
                services.extend(read(&root.join(path)).lines().filter_map(name));
            }
        }
        Index { ignored, paths, pages, make_targets, services }
    }

    fn is_broken_link(&self, page: &Path, link: &str) -> bool {
        if link.contains("://") || link.starts_with("mailto:") {
            return false;
        }
        let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
        let target = if path.is_empty() { Some(page.to_owned()) } else { beside(page, path) };
        target.is_none_or(|target| match anchor {
            "" => !self.paths.contains(&target),
            _ => self.pages.get(&target).is_none_or(|page| !page.anchors.contains(anchor)),
        })
    }

    /// Whether `word` looks like a path of the repository, but no path ends with it. It looks like one if it names a source file,
    /// or starts with a folder in the root or beside the page. Only the folders before a placeholder are checked.
    fn is_missing_path(&self, page: &Path, word: &str) -> bool {
        let word = word.trim_start_matches("./");
        let is_folder =
            |name| self.paths.contains(Path::new(name)) || self.paths.contains(&page.with_file_name(name));
        let is_ours = SOURCE_EXTENSIONS.iter().any(|extension| has_extension(Path::new(word), extension))
            || word.split_once('/').is_some_and(|(first, _)| is_folder(first));
        if !is_ours || word.starts_with('/') || word.contains("://") {
            return false;
        }
        let path: PathBuf = word.split('/').take_while(|name| !is_placeholder(name)).collect();
        !self.ignored.iter().any(|output| path.starts_with(output))
            && !self.paths.iter().any(|known| known.ends_with(&path))
            && self.is_broken_link(page, word)
    }

    fn broken_references(&self) -> Vec<String> {
        let mut found = Vec::new();
        for (file, page) in &self.pages {
            let mut report =
                |kind: &str, name: &str| found.push(format!("{}: {kind} {name}", file.display()));
            for link in page.links.iter().filter(|link| self.is_broken_link(file, link)) {
                report("link", link);
            }
            for code in page.spans.iter().chain(&page.code_lines) {
                let words = code.split(|c: char| c.is_whitespace() || "\"'`=,;()".contains(c));
                for word in words.filter(|word| self.is_missing_path(file, word)) {
                    report("path", word);
                }
                for target in invoked_targets(code).filter(|target| !self.make_targets.contains(*target)) {
                    report("make", target);
                }
            }
        }
        found
    }

    /// The services that are only in the schema, or only in `page`.
    fn service_differences(&self, page: &str) -> Vec<String> {
        let spans = self.pages[Path::new(page)].spans.iter();
        let listed = spans.filter(|span| span.ends_with("Service")).cloned().collect();
        self.services.symmetric_difference(&listed).cloned().collect()
    }
}

/// The paths that the `.gitignore` in `folder` lists. Patterns are not expanded.
fn ignored_in(folder: &Path) -> Vec<PathBuf> {
    let text = std::fs::read_to_string(folder.join(".gitignore")).unwrap_or_default();
    text.lines().filter(|line| !line.is_empty()).map(|line| folder.join(line.trim_matches('/'))).collect()
}

/// The path that `relative` names from the folder of `page`. `None` if it leaves the repository.
fn beside(page: &Path, relative: &str) -> Option<PathBuf> {
    let mut path = page.parent()?.to_owned();
    for component in Path::new(relative).components() {
        match component {
            Component::ParentDir => path.pop().then_some(())?,
            Component::CurDir => {}
            name => path.push(name),
        }
    }
    Some(path)
}

/// Whether a file or folder name is a pattern, as in `release_*.rs` or `NAME.rs`.
fn is_placeholder(name: &str) -> bool {
    let has_capitals = name.as_bytes().windows(2).any(|pair| pair.iter().all(u8::is_ascii_uppercase));
    name.contains(['*', '{', '$']) || (has_capitals && !name.ends_with(".md"))
}

/// The targets that a line of a Makefile defines.
fn defined_targets(line: &str) -> impl Iterator<Item = &str> {
    let rule = line
        .split_once(':')
        .filter(|(names, rest)| !names.contains(['\t', '#', '=']) && !rest.starts_with('='));
    rule.map_or("", |(names, _)| names).split_whitespace()
}

/// The targets that a line of shell passes to `make`.
fn invoked_targets(line: &str) -> impl Iterator<Item = &str> {
    let commands = line.split('#').take(1).flat_map(|code| code.split(['&', '|', ';']));
    commands.flat_map(|command| {
        let unquoted = command.split(['\'', '"']).step_by(2).flat_map(str::split_whitespace);
        let arguments = unquoted.skip_while(|word| *word != "make").skip(1);
        arguments.filter(|word| word.starts_with(char::is_lowercase) && !word.contains('='))
    })
}

#[test]
fn links_paths_and_make_targets_exist() {
    let index = Index::of(workspace());
    assert!(!index.pages[Path::new("README.md")].links.is_empty());
    let broken = index.broken_references();
    assert!(broken.is_empty(), "these do not exist:\n{}", broken.join("\n"));
}

#[test]
fn the_api_page_lists_every_service() {
    let page = "docs/programmers/api.md";
    assert_eq!(Index::of(workspace()).service_differences(page), [""; 0], "{page} and the schema differ");
}

/// A small repository with this text in `docs/api.md`.
fn index_with(text: &str) -> Index {
    let root = sample(&[
        (".gitignore", "/cli/out"),
        ("Makefile", "# gone: a comment\n.PHONY: gone\nbuild test: setup\n\techo gone: now"),
        ("README.md", "# Try `it`, now\n## 安装\n## 安装\n```sh\n# comment\n```"),
        ("cli/.gitignore", "\nkeys/"),
        ("cli/more.mk", "dist:"),
        ("cli/out/built.md", "[x](gone)"),
        ("cli/src/main.rs", ""),
        ("docs/api.md", text),
        ("proto/a.proto", "service OneService {}\nservice TwoService {}"),
    ]);
    Index::of(root.path())
}

#[test]
fn a_broken_reference_is_found() {
    for (text, expected) in [
        ("[`x`](README.md)", "link README.md"),
        ("![x](gone.png \"title\")", "link gone.png"),
        ("<img src=\"gone.png\">", "link gone.png"),
        ("[x]: gone.md", "link gone.md"),
        ("[x](#gone)", "link #gone"),
        ("[x](../README.md#comment)", "link ../README.md#comment"),
        ("[x](../../README.md)", "link ../../README.md"),
        ("[x](../cli/out/built.md)", "link ../cli/out/built.md"),
        ("`cli/gone`", "path cli/gone"),
        ("`ain.rs`", "path ain.rs"),
        ("`GONE.md`", "path GONE.md"),
        ("`cli/gone/NAME.rs`", "path cli/gone/NAME.rs"),
        ("```sh\n./cli/gone --now\n```", "path ./cli/gone"),
        ("`make test\ngone`", "make gone"),
        ("  ```sh\n  cd x && sudo make A='b c' gone\n  ```", "make gone"),
    ] {
        assert_eq!(index_with(text).broken_references(), [format!("docs/api.md: {expected}")]);
    }
}

#[test]
fn valid_references_and_other_text_pass() {
    for text in [
        "# Top\n[x](#top) [x](../README.md#try-it-now) [x](../README.md#安装-1) [x](../cli/) [x](https://example.org)",
        "`cli/src/` `src/main.rs` `../README.md` `cli/src/NAME.rs` `cli/*.mk` `cli/out/app` `cli/keys` `/etc/a.py` `data/token` `[x](gone)`",
        "`make -j2 build dist A=b && ls # make it so`, to make sure",
    ] {
        assert_eq!(index_with(text).broken_references(), [""; 0]);
    }
}

#[test]
fn a_missing_or_unknown_service_is_found() {
    let index = index_with("`OneService`, `OldService`");
    assert_eq!(index.service_differences("docs/api.md"), ["OldService", "TwoService"]);
}
