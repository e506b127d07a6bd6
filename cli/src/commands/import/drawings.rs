//! Attaching the drawings in a folder to orders, by part number.

use super::counted;
use super::reading::file_name;
use crate::client::Client;
use crate::commands::details::{DrawingFiles, is_taken_from_folder};
use crate::failure::Failure;
use millpool_proto::v1::{Drawing, Order};
use millpool_tables::orders::{self, TableOrder};
use std::collections::HashMap;
use std::path::{Path, PathBuf};

/// The files of each order. All are checked, and a note names those that match no order.
pub(super) fn find(
    folder: &Path,
    orders: &[TableOrder],
) -> Result<(Vec<Vec<PathBuf>>, Vec<String>), Failure> {
    let paths =
        std::fs::read_dir(folder).and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect());
    let mut paths: Vec<PathBuf> =
        paths.map_err(|error| format!("--drawings {}: {error}", folder.display()))?;
    paths.retain(|path| path.is_file() && is_taken_from_folder(&file_name(path)));
    paths.sort();
    let mut names: Vec<String> = paths.iter().map(|path| file_name(path)).collect();
    let matched = orders::drawings(orders, &names);
    let files: Vec<Vec<PathBuf>> =
        matched.iter().map(|indices| indices.iter().map(|at| paths[*at].clone()).collect()).collect();
    for (order, files) in orders.iter().zip(&files) {
        DrawingFiles::check(files)
            .map_err(|why| format!("the drawings of {}: {why}", order.order.reference))?;
    }
    matched.iter().flatten().for_each(|at| names[*at].clear());
    names.retain(|name| !name.is_empty());
    let without: Vec<_> = orders
        .iter()
        .zip(&files)
        .filter(|(_, files)| files.is_empty())
        .map(|(order, _)| order.order.reference.clone())
        .collect();
    let notes = [(names, "drawing", "a matching part"), (without, "order", "a drawing")]
        .into_iter()
        .filter(|(names, ..)| !names.is_empty());
    let notes = notes.map(|(names, noun, lacks)| {
        format!(
            "{} without {lacks}, e.g. {}",
            counted(names.len(), noun),
            names[..names.len().min(5)].join(", ")
        )
    });
    Ok((files, notes.collect()))
}

/// Uploads the files of each part once, and makes them the drawings of its orders.
pub(super) async fn upload(
    orders: impl Iterator<Item = (&mut TableOrder, &Vec<PathBuf>)>,
    client: &Client,
) -> Result<(), Failure> {
    let mut uploaded: HashMap<&Vec<PathBuf>, Vec<Drawing>> = HashMap::new();
    for (order, files) in orders.filter(|(_, files)| !files.is_empty()) {
        if !uploaded.contains_key(files) {
            let mut holder = Order::default();
            DrawingFiles::check(files)?.upload(&mut holder, client).await?;
            uploaded.insert(files, holder.details.unwrap_or_default().drawings);
        }
        order.order.details.get_or_insert_default().drawings.clone_from(&uploaded[files]);
    }
    Ok(())
}
