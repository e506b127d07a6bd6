//! The declaration of a subject's tables.

/// Declares a struct of tables, whose fields are private to the declaring file's folder. One row gives a table its field,
/// rollback, snapshot list and reload.
///
/// ```text
/// tables! {
///     #[derive(Default)]
///     pub struct PartsImage;
///     pub(crate) struct Tables {
///         enquiries: Table<String, Arc<Enquiry>> = key(|row| row.id.clone()),
///     }
///     indexes { timeouts: Index<(i64, String)> }
/// }
/// ```
///
/// This also defines `PartsImage`, with one list for each table. `struct Tables in Image { .. }` uses the lists of an existing
/// type instead.
///
/// | Row | In the snapshot | Reload |
/// |---|---|---|
/// | `key(f)` | The values | `f` gives a value's key |
/// | `insert(f)` | The values | `f` stores a value and updates the indexes |
/// | `pairs()` | Keys and values | As they are |
/// | `pairs(g, f)` | `g` of each key, and its value | `f` stores the converted key and the value |
/// | `single(key)` | The only value, if any | Under `key` |
///
/// | Optional section, in this order | Content |
/// |---|---|
/// | `indexes` | Derived from the tables. Rolled back, and rebuilt by a reload |
/// | `per_entry` | Reset after each entry |
/// | `fields` | Neither rolled back nor saved by this macro |
/// | `nested` | Other structs of tables, rolled back with this one |
///
/// The state hash is not generated, because its order is part of the storage formats. It takes the generated `Stored` view
/// apart, so a new table does not compile until `replication/encoding/state.rs` lists it.
macro_rules! tables {
    (
        $(#[$image_meta:meta])* pub struct $image:ident;
        $vis:vis struct $name:ident {
            $($(#[$doc:meta])* $table:ident: Table<$key:ty, $value:ty> = $how:ident $args:tt,)*
        }
        $($sections:tt)*
    ) => {
        $(#[$image_meta])*
        pub struct $image {
            $($(#[$doc])* pub $table: tables!(@list $how $key, $value),)*
        }
        tables! { $vis struct $name in $image { $($table: Table<$key, $value> = $how $args,)* } $($sections)* }
        impl $name {
            pub(crate) fn image(&self) -> $image {
                self.save($image::default())
            }
        }
    };
    (
        $(#[$meta:meta])* $vis:vis struct $name:ident in $image:ident {
            $($(#[$doc:meta])* $table:ident: Table<$key:ty, $value:ty> = $how:ident $args:tt,)*
        }
        $(indexes { $($(#[$index_doc:meta])* $index:ident: $index_type:ty),* $(,)? })?
        $(per_entry { $($(#[$scratch_doc:meta])* $scratch:ident: $scratch_type:ty),* $(,)? })?
        $(fields { $($(#[$field_doc:meta])* $field:ident: $field_type:ty),* $(,)? })?
        $(nested { $($nested:ident: $nested_type:ty),* $(,)? })?
    ) => {
        $(#[$meta])*
        #[derive(Clone, Default)]
        $vis struct $name {
            $($(#[$doc])* pub(super) $table: $crate::base::table::Table<$key, $value>,)*
            $($($(#[$index_doc])* pub(super) $index: $index_type,)*)?
            $($($(#[$scratch_doc])* pub(super) $scratch: $scratch_type,)*)?
            $($($(#[$field_doc])* pub(super) $field: $field_type,)*)?
            $($(pub(super) $nested: $nested_type,)*)?
        }

        /// A read-only view of the stored tables, for the state hash and the change log.
        pub(crate) struct Stored<'a> {
            $(pub(crate) $table: &'a $crate::base::table::Table<$key, $value>,)*
            $($(#[allow(dead_code, reason = "the hash may skip it")] pub(crate) $field: &'a $field_type,)*)?
            $($(pub(crate) $nested: &'a $nested_type,)*)?
        }

        impl $name {
            pub(crate) fn stored(&self) -> Stored<'_> {
                Stored { $($table: &self.$table,)* $($($field: &self.$field,)*)? $($($nested: &self.$nested,)*)? }
            }

            /// Adds these tables' rows to a snapshot.
            pub(crate) fn save(&self, mut image: $image) -> $image {
                $(image.$table = tables!(@save $how $args self.$table);)*
                image
            }

            /// Takes these tables' rows out of a snapshot.
            pub(crate) fn load(image: &mut $image) -> Self {
                let mut tables = Self::default();
                $(std::mem::take(&mut image.$table).into_iter().for_each(|row| {
                    tables!(@load $how $args tables.$table, row, $key, $value);
                });)*
                tables
            }

            $(
                /// The indexes that differ from those of a reloaded copy.
                pub(crate) fn stale_indexes(&self, reloaded: &Self) -> Vec<&'static str> {
                    let all = [$((self.$index != reloaded.$index).then_some(concat!(module_path!(), "::", stringify!($index)))),*];
                    all.into_iter().flatten().collect()
                }
            )?
        }

        impl $crate::base::table::Undo for $name {
            fn keep(&mut self) {
                $(self.$table.keep();)* $($(self.$index.keep();)*)? $($(self.$nested.keep();)*)?
                $($(self.$scratch = Default::default();)*)?
            }

            fn undo(&mut self) {
                $(self.$table.undo();)* $($(self.$index.undo();)*)? $($(self.$nested.undo();)*)?
                $($(self.$scratch = Default::default();)*)?
            }
        }
    };

    (@list single $key:ty, $value:ty) => { Option<$value> };
    (@list pairs $key:ty, $value:ty) => { Vec<($key, $value)> };
    (@list $how:ident $key:ty, $value:ty) => { Vec<$value> };

    (@save single($at:expr) $table:expr) => { $table.get(&$at).cloned() };
    (@save pairs() $table:expr) => { $table.pairs(Clone::clone) };
    (@save pairs($listed:expr, $insert:expr) $table:expr) => { $table.pairs($listed) };
    (@save $how:ident $args:tt $table:expr) => { $table.values().cloned().collect() };

    (@load single($at:expr) $all:ident.$table:ident, $row:ident, $key:ty, $value:ty) => { $all.$table.put($at, $row) };
    (@load pairs() $all:ident.$table:ident, $row:ident, $key:ty, $value:ty) => { $all.$table.put($row.0, $row.1) };
    (@load pairs($listed:expr, $insert:expr) $all:ident.$table:ident, $row:ident, $key:ty, $value:ty) => {
        $insert(&mut $all, $row.0.into(), $row.1)
    };
    (@load key($of:expr) $all:ident.$table:ident, $row:ident, $key:ty, $value:ty) => {
        let key: fn(&$value) -> $key = $of;
        $all.$table.put(key(&$row), $row)
    };
    (@load insert($insert:expr) $all:ident.$table:ident, $row:ident, $key:ty, $value:ty) => {
        let insert: fn(&mut Self, $value) = $insert;
        insert(&mut $all, $row)
    };
}
pub(crate) use tables;
