//! A web certificate from a real ACME server.
