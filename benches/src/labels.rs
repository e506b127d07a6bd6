//! Printed wording of measurements and notes. Their texts in `--json` output identify them to scripts, and do not change.

/// A phrase as it is in JSON, and as it is printed.
const PHRASES: [(&str, &str); 16] = [
    ("from a booking's answer to its watch", "booking response to watch event"),
    ("from a failure to the plants' lists", "machine failure to dispatch lists"),
    ("from a failure to the buyers", "machine failure to buyer notification"),
    (", any node's", ", serializable"),
    (", asked once", ", no retries"),
    ("book beside the overload", "book as another buyer during overload"),
    ("book beside the solver", "book with solver"),
    ("book beside snapshots", "book during snapshots"),
    ("/s arriving", "/s offered"),
    ("machines in all", "machines in total"),
    ("cores of the coordinators", "CPU cores used per coordinator"),
    ("were at risk then that had not been", "became at risk"),
    ("while the dead came back", "while killed nodes restarted"),
    (", at the peaks too", ", including during the peak measurements"),
    ("times the peak there arrived, round by round", "times the peak, the multiple actually sent per round"),
    ("and there were made", "goodput per round, relative to the peak"),
];

/// The printed form of a measurement's name or a note.
pub(crate) fn label(text: &str) -> String {
    PHRASES.iter().fold(text.to_owned(), |text, (json, printed)| text.replace(json, printed))
}
