//! A web certificate from an ACME authority.
