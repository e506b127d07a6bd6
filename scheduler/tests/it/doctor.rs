//! `millpool doctor`, and the warnings in `status` and the to-do list.
