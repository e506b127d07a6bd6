//! The files that clients get are complete, and keep their generated packages.

use millpool_proto::{DESCRIPTORS, PUBLIC_SCHEMA};
use prost::Message as _;
use prost_types::FileDescriptorSet;

fn is_public(name: &str) -> bool {
    PUBLIC_SCHEMA.iter().any(|(path, _)| *path == name)
}

#[test]
fn the_public_schema_has_every_public_service_and_imports_only_itself() {
    for file in FileDescriptorSet::decode(DESCRIPTORS).unwrap().file {
        if is_public(file.name()) {
            assert!(file.dependency.iter().all(|import| is_public(import)), "{}", file.name());
        } else {
            assert!(file.service.iter().all(|service| service.name().starts_with("Peer")), "{}", file.name());
        }
    }
}

#[test]
fn go_and_java_packages_stay() {
    let files = FileDescriptorSet::decode(DESCRIPTORS).unwrap().file;
    for file in files.iter().filter(|file| file.package() == "millpool.v1") {
        let options = file.options.clone().unwrap_or_default();
        assert_eq!(options.go_package(), "millpool/v1;millpoolv1", "{}", file.name());
        // It is Java's default, so code that was generated without the option keeps its imports.
        assert_eq!(options.java_package(), "millpool.v1", "{}", file.name());
    }
}
