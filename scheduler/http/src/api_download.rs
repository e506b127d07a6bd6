//! The addresses, the CA and the public schema as one ZIP file.

use crate::error::{Result, internal};
use crate::{Shared, guard};
use axum::http::{HeaderMap, header};
use axum::response::IntoResponse as _;
use millpool_proto::{PUBLIC_SCHEMA, path, v1};
use std::io::{Cursor, Write as _};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

/// `GET /downloads/millpool-api.zip`.
pub(crate) async fn download(app: Shared, headers: HeaderMap) -> Result {
    let metadata = guard::credentials(&app, &headers)?;
    let response: v1::GetConnectionResponse =
        app.backend.call(path::GetConnection, &metadata, v1::GetConnectionRequest::default()).await?;
    let archive = pack(&response.connection.unwrap_or_default()).map_err(internal)?;

    let headers = [
        (header::CONTENT_TYPE, "application/zip".to_owned()),
        (header::CONTENT_DISPOSITION, guard::attachment("millpool-api.zip")),
    ];
    Ok((headers, archive).into_response())
}

fn pack(connection: &v1::Connection) -> std::io::Result<Vec<u8>> {
    let endpoints = connection.endpoints.join(",") + "\n";
    let mut files = vec![("endpoints.txt".to_owned(), endpoints.as_str())];
    if !connection.ca_pem.is_empty() {
        files.push(("ca.pem".to_owned(), connection.ca_pem.as_str()));
    }
    files.extend(PUBLIC_SCHEMA.iter().map(|(path, text)| (format!("proto/{path}"), *text)));

    // Uncompressed, so that it takes no time from the runtime.
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in files {
        archive.start_file(name, options)?;
        archive.write_all(text.as_bytes())?;
    }
    Ok(archive.finish()?.into_inner())
}
