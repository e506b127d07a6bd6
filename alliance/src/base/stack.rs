//! A persistent stack.

use std::sync::Arc;

/// A linked list whose clones share their items.
#[derive(Clone)]
pub(super) struct Stack<T> {
    top: Option<Arc<(T, Stack<T>)>>,
    len: usize,
}

impl<T> Default for Stack<T> {
    fn default() -> Self {
        Stack { top: None, len: 0 }
    }
}

impl<T> Stack<T> {
    pub(super) fn push(&mut self, item: T) {
        let rest = std::mem::take(self);
        *self = Stack { len: rest.len + 1, top: Some(Arc::new((item, rest))) };
    }

    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &T> {
        std::iter::successors(self.top.as_deref(), |(_, rest)| rest.top.as_deref()).map(|(item, _)| item)
    }
}

/// Drops in a loop, because recursion would overflow the call stack on a long list.
impl<T> Drop for Stack<T> {
    fn drop(&mut self) {
        while let Some((_, mut rest)) = self.top.take().and_then(Arc::into_inner) {
            self.top = rest.top.take();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Stack;

    #[test]
    fn a_clone_keeps_its_items_when_a_long_stack_is_dropped() {
        let mut stack = Stack::default();
        (0..3).for_each(|item| stack.push(item));
        let clone = stack.clone();
        (3..1_000_000).for_each(|item| stack.push(item));
        assert_eq!((stack.len(), clone.len()), (1_000_000, 3));
        drop(stack);
        assert_eq!(clone.iter().copied().collect::<Vec<_>>(), [2, 1, 0]);
    }
}
