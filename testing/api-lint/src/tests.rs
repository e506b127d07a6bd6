use crate::{baseline, modules, visible};

/// The types of a workspace whose crate `a` has this root, a file module `inner` and a dependency `b`.
fn types(root: &str) -> Vec<visible::Exhaustive> {
    let workspace = tempfile::tempdir().unwrap();
    for (file, text) in [
        ("a/Cargo.toml", "name = \"a\""),
        ("a/src/lib.rs", root),
        ("a/src/inner.rs", "pub mod deep;"),
        ("a/src/inner/deep/mod.rs", "pub enum Deep { One(u8), Two { x: u8 } }"),
        ("a/b/Cargo.toml", "name = \"b\""),
        ("a/b/src/lib.rs", "#[doc(hidden)] pub mod internal { pub struct Shared; }"),
    ] {
        let file = workspace.path().join(file);
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(file, text).unwrap();
    }
    visible::exhaustive_types(&modules::read(workspace.path()).unwrap())
}

/// The problems of a change, without their files.
fn problems(released: &str, current: &str) -> Vec<String> {
    let problems = baseline::problems(&baseline::write(&types(released)), &types(current));
    problems.iter().map(|problem| problem.rsplit(".rs: ").next().unwrap().to_owned()).collect()
}

#[test]
fn a_new_exhaustive_type_is_rejected_however_it_is_exported() {
    for (source, path) in [
        ("pub struct New { pub x: u8 }", "a::New"),
        ("pub struct New(pub u8);", "a::New"),
        ("pub struct New;", "a::New"),
        ("wrap! { pub enum New { A } }", "a::New"),
        ("pub mod inner;", "a::inner::deep::Deep"),
        ("mod inner; pub use inner::deep::Deep as Other;", "a::Other"),
        ("mod inner; pub use crate::inner::{deep::{self}};", "a::deep::Deep"),
        ("mod inner; pub use self::inner::deep::*;", "a::Deep"),
        ("mod inner; use inner::*; pub mod outer { pub use super::deep::Deep; }", "a::outer::Deep"),
        ("pub use b::internal::Shared;", "a::Shared"),
        ("pub mod cycle { pub use super::*; pub struct New; }", "a::cycle::New"),
    ] {
        let expected =
            format!("{path} is a new exhaustive type; make it private, #[non_exhaustive] or #[doc(hidden)]");
        assert_eq!(problems("", source), [expected], "{source}");
        assert_eq!(problems(source, source), [""; 0], "{source}");
    }
}

#[test]
fn types_that_can_grow_or_are_not_visible_pass() {
    for source in [
        "#[non_exhaustive] pub struct New { pub x: u8 }",
        "#[non_exhaustive] pub enum New { A }",
        "pub struct New { pub x: u8, pub(crate) y: u8 }",
        "pub(crate) enum New { A }",
        "#[doc(hidden)] pub enum New { A }",
        "#[doc(hidden)] pub mod inner;",
        "mod inner; #[doc(hidden)] pub use inner::deep::Deep;",
        "#[cfg(test)] pub mod inner;",
        "include!(concat!(env!(\"OUT_DIR\"), \"/generated.rs\"));",
    ] {
        assert_eq!(problems("", source), [""; 0], "{source}");
    }
}

#[test]
fn a_released_type_keeps_its_fields_and_variants() {
    let released = "pub struct S { pub x: u8 } pub enum E { A { y: u8 }, #[non_exhaustive] B { z: u8 } }";
    let closed = "a::S is released, and must stay public, visible and exhaustive";
    for (from, to, expected) in [
        ("pub x: u8", "pub x: u8, #[doc(hidden)] pub w: u8", "a::S is released and cannot gain w"),
        ("pub x: u8", "", "a::S is released and cannot lose x"),
        ("A {", "C, A {", "a::E is released and cannot gain C"),
        ("y: u8", "y: u8, w: u8", "a::E is released and cannot gain A.w"),
        ("pub x: u8", "pub x: u8, w: u8", closed),
        ("pub struct", "#[non_exhaustive] pub struct", closed),
    ] {
        assert_eq!(problems(released, &released.replace(from, to)), [expected]);
    }
    assert_eq!(problems(released, &released.replace("z: u8", "z: u8, w: u8")), [""; 0]);
    assert_eq!(problems(released, &format!("mod moved {{ {released} }} pub use moved::{{E, S}};")), [""; 0]);
}
