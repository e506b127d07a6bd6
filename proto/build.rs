//! Compiles every .proto beneath `proto/` with protox (no protoc needed), and keeps the
//! descriptor set for gRPC reflection and for the test that walks the services.

// Not called; see the workspace's Cargo.toml.
use cc as _;
use prost::Message as _;
use std::path::{Path, PathBuf};

fn protos(dir: &Path, found: &mut Vec<PathBuf>) {
    let mut entries: Vec<_> =
        std::fs::read_dir(dir).expect("proto folder").map(|e| e.expect("entry").path()).collect();
    entries.sort();
    for path in entries {
        if path.is_dir() {
            protos(&path, found);
        } else if path.extension().is_some_and(|e| e == "proto") {
            found.push(path);
        }
    }
}

/// A Rust list of the public files' import paths and texts.
fn public_schema(names: impl Iterator<Item = impl AsRef<str>>) -> std::io::Result<String> {
    let mut list = String::from("&[");
    for name in names {
        let name = name.as_ref();
        if name.starts_with("millpool/v1/") && name != "millpool/v1/peers.proto" {
            let text = std::fs::read_to_string(Path::new("proto").join(name))?;
            list += &format!("({name:?}, {text:?}),\n");
        }
    }
    Ok(list + "]")
}

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo:rerun-if-changed=proto");
    let mut files = Vec::new();
    protos(Path::new("proto"), &mut files);
    let descriptors = protox::compile(&files, ["proto"])?;
    let out = PathBuf::from(std::env::var("OUT_DIR")?);
    std::fs::write(out.join("descriptors.bin"), descriptors.encode_to_vec())?;
    std::fs::write(out.join("schema.rs"), public_schema(descriptors.file.iter().map(|file| file.name()))?)?;

    let mut bare = descriptors.clone();
    bare.file.iter_mut().for_each(|file| file.source_code_info = None);
    std::fs::write(out.join("bare_descriptors.bin"), bare.encode_to_vec())?;

    let (mut paths, mut unary) = (String::new(), String::new());
    let public = descriptors.file.iter().filter(|file| file.package() == "millpool.v1");
    for service in public.flat_map(|file| &file.service).filter(|service| !service.name().starts_with("Peer"))
    {
        for method in &service.method {
            if !method.client_streaming() && !method.server_streaming() {
                let name = method.name();
                let types = [method.input_type(), method.output_type()]
                    .join(", ")
                    .replace(".millpool.v1.", "crate::v1::");
                unary += &format!(
                    "pub const {name}: Unary<{types}> = Unary {{ path: crate::path::{name}, types: PhantomData }};\n"
                );
            }
            let (service, method) = (service.name(), method.name());
            paths += &format!("pub const {method}: &str = \"/millpool.v1.{service}/{method}\";\n");
        }
    }
    std::fs::write(out.join("paths.rs"), paths)?;
    std::fs::write(out.join("unary.rs"), unary)?;

    tonic_prost_build::configure().bytes(".").compile_fds(descriptors)?;
    Ok(())
}
