//! Requests with very long lists.
