//! The encoding of numbers, texts and containers.

use super::{Encode, Sink};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

macro_rules! words {
    ($($number:ty),*) => {$(
        impl Encode for $number {
            fn encode<S: Sink>(&self, sink: &mut S) {
                sink.word(*self as u64);
            }
        }
    )*};
}

words!(u16, u32, usize, i16, i32, i64);

impl Encode for u64 {
    fn encode<S: Sink>(&self, sink: &mut S) {
        sink.word(*self);
    }
}

impl Encode for u8 {
    fn encode<S: Sink>(&self, sink: &mut S) {
        sink.byte(*self);
    }

    fn encode_items<S: Sink>(items: &[u8], sink: &mut S) {
        sink.bytes(items);
    }
}

impl Encode for bool {
    fn encode<S: Sink>(&self, sink: &mut S) {
        sink.byte(u8::from(*self));
    }
}

impl Encode for str {
    fn encode<S: Sink>(&self, sink: &mut S) {
        sink.bytes(self.as_bytes());
        sink.byte(0xff);
    }
}

impl Encode for String {
    fn encode<S: Sink>(&self, sink: &mut S) {
        self.as_str().encode(sink);
    }
}

impl<T: Encode> Encode for Option<T> {
    fn encode<S: Sink>(&self, sink: &mut S) {
        sink.word(self.is_some().into());
        if let Some(value) = self {
            value.encode(sink);
        }
    }
}

impl<T: Encode> Encode for [T] {
    fn encode<S: Sink>(&self, sink: &mut S) {
        self.len().encode(sink);
        T::encode_items(self, sink);
    }
}

impl<T: Encode, const N: usize> Encode for [T; N] {
    fn encode<S: Sink>(&self, sink: &mut S) {
        self.as_slice().encode(sink);
    }
}

impl<T: Encode> Encode for Vec<T> {
    fn encode<S: Sink>(&self, sink: &mut S) {
        self.as_slice().encode(sink);
    }
}

impl<T: Encode> Encode for BTreeSet<T> {
    fn encode<S: Sink>(&self, sink: &mut S) {
        self.len().encode(sink);
        self.iter().for_each(|item| item.encode(sink));
    }
}

impl<K: Encode, V: Encode> Encode for BTreeMap<K, V> {
    fn encode<S: Sink>(&self, sink: &mut S) {
        self.len().encode(sink);
        self.iter().for_each(|entry| entry.encode(sink));
    }
}

macro_rules! pointers {
    ($($pointer:ty),*) => {$(
        impl<T: Encode + ?Sized> Encode for $pointer {
            fn encode<S: Sink>(&self, sink: &mut S) {
                T::encode(self, sink);
            }
        }
    )*};
}

pointers!(&T, Arc<T>, Box<T>);

macro_rules! tuples {
    ($(($($item:ident $at:tt),*))*) => {$(
        impl<$($item: Encode),*> Encode for ($($item,)*) {
            fn encode<S: Sink>(&self, sink: &mut S) {
                $(self.$at.encode(sink);)*
            }
        }
    )*};
}

tuples! { (A 0, B 1) (A 0, B 1, C 2) (A 0, B 1, C 2, D 3) }
