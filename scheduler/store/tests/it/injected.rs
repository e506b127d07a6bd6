//! Inverted gates.
