//! `millpool schema`: the files that a gRPC client needs, laid out as in the web app's download.

use super::Context;
use crate::failure::Failure;
use clap::Args;
use millpool_proto::v1::GetConnectionRequest;
use std::path::{Component, Path, PathBuf};

/// Download the API's .proto files, the nodes' addresses and the CA
#[derive(Args, Debug)]
#[command(after_help = "Example:\n  millpool schema millpool-api")]
pub(crate) struct SchemaArgs {
    /// The folder for proto/, endpoints.txt and ca.pem; files with these names are replaced
    folder: PathBuf,
}

pub(crate) async fn run(args: &SchemaArgs, context: &mut Context<'_>) -> Result<(), Failure> {
    let response = context.client()?.get_connection(GetConnectionRequest { with_schema: true }).await?;
    let connection = response.connection.unwrap_or_default();

    for file in &response.schema {
        write(&args.folder.join("proto"), &file.path, &file.content)?;
    }
    write(&args.folder, "endpoints.txt", &(connection.endpoints.join(",") + "\n"))?;
    let mut written = format!("{} files in proto/, endpoints.txt", response.schema.len());
    if !connection.ca_pem.is_empty() {
        write(&args.folder, "ca.pem", &connection.ca_pem)?;
        written += ", ca.pem";
    }

    context.output.answer("Connection", &connection, |output| {
        Ok(output.line(format!("{}: {written}", args.folder.display()))?)
    })
}

fn write(folder: &Path, name: &str, content: &str) -> Result<(), String> {
    if !Path::new(name).components().all(|part| matches!(part, Component::Normal(_))) {
        return Err(format!(
            "the coordinator sent the file '{name}', which is outside the folder; tell the operator"
        ));
    }

    let path = folder.join(name);
    std::fs::create_dir_all(path.parent().unwrap_or(folder))
        .and_then(|()| std::fs::write(&path, content))
        .map_err(|error| format!("{}: {error}", path.display()))
}

#[cfg(test)]
mod tests {
    #[test]
    fn nothing_is_written_outside_the_folder() {
        let root = tempfile::tempdir().unwrap();
        let outside = root.path().join("a.proto");

        for name in ["../a.proto", outside.to_str().unwrap()] {
            assert!(super::write(&root.path().join("api"), name, "").is_err());
        }
        assert!(!outside.exists());
    }
}
