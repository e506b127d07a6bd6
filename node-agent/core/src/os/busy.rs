//! File operations that wait for a virus scanner or backup program to release a file on Windows.

use std::error::Error;
use std::io;
use std::path::Path;
use std::time::Duration;

/// Access denied, sharing violation and lock violation.
const WINDOWS_CODES: &[i32] = &[5, 32, 33];
const CODES: &[i32] = if cfg!(windows) { WINDOWS_CODES } else { &[] };
/// The pauses between attempts, 5 s in all.
const PAUSES_MS: [u64; 9] = [10, 40, 150, 300, 500, 1_000, 1_000, 1_000, 1_000];

/// Repeats a file operation while the file is busy.
pub fn retry<T>(attempt: impl FnMut() -> io::Result<T>) -> io::Result<T> {
    retry_on(CODES, std::thread::sleep, attempt)
}

/// Renames a file, and waits if it is busy.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    retry(|| std::fs::rename(from, to))
}

/// Removes a file, and waits if it is busy.
pub fn remove_file(path: &Path) -> io::Result<()> {
    retry(|| std::fs::remove_file(path))
}

/// Whether a busy file caused this error, so that a restart may succeed.
pub fn is_cause_of(error: &(dyn Error + 'static)) -> bool {
    has_code(error, CODES)
}

fn has_code(error: &(dyn Error + 'static), codes: &[i32]) -> bool {
    let causes = std::iter::successors(Some(error), |&cause| cause.source());
    causes
        .filter_map(|cause| cause.downcast_ref::<io::Error>()?.raw_os_error())
        .any(|code| codes.contains(&code))
}

fn retry_on<T>(
    codes: &[i32],
    mut sleep: impl FnMut(Duration),
    mut attempt: impl FnMut() -> io::Result<T>,
) -> io::Result<T> {
    for pause_ms in PAUSES_MS {
        match attempt() {
            Err(error) if has_code(&error, codes) => sleep(Duration::from_millis(pause_ms)),
            result => return result,
        }
    }
    attempt()
}

#[cfg(test)]
mod tests {
    use super::*;

    const DISK_FULL: i32 = 112;

    #[test]
    fn only_a_busy_file_is_retried_and_only_for_five_seconds() {
        for (code, failures, succeeds, waited_ms) in
            [(5, 2, true, 50), (32, 9, true, 5_000), (32, 10, false, 5_000), (DISK_FULL, 1, false, 0)]
        {
            let mut errors = (0..failures).map(|_| io::Error::from_raw_os_error(code));
            let mut waited = Duration::ZERO;
            let result =
                retry_on(WINDOWS_CODES, |pause| waited += pause, || errors.next().map_or(Ok(()), Err));
            assert_eq!((result.is_ok(), waited.as_millis()), (succeeds, waited_ms));
        }
    }

    #[test]
    fn a_busy_file_is_found_among_the_causes() {
        #[derive(Debug, thiserror::Error)]
        #[error("cannot open")]
        struct Outer(#[source] io::Error);

        assert!(has_code(&Outer(io::Error::from_raw_os_error(32)), WINDOWS_CODES));
        assert!(!has_code(&Outer(io::Error::from_raw_os_error(DISK_FULL)), WINDOWS_CODES));
    }
}
