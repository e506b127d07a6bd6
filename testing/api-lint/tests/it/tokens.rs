//! Rust source as tokens. Unlike a syntax tree, they include the arguments of macros.

use proc_macro2::{Delimiter, TokenStream, TokenTree};

/// Whether `token` is this identifier or punctuation character.
pub fn is(token: &TokenTree, text: &str) -> bool {
    match token {
        TokenTree::Ident(name) => name == text,
        TokenTree::Punct(mark) => text.chars().eq([mark.as_char()]),
        _ => false,
    }
}

/// Whether `token` is a semicolon or a block.
pub fn ends_item(token: &TokenTree) -> bool {
    is(token, ";") || matches!(token, TokenTree::Group(group) if group.delimiter() == Delimiter::Brace)
}

/// The top-level tokens of `stream`, without the items under `#[cfg(test)]`.
pub fn outside_tests(stream: TokenStream) -> Vec<TokenTree> {
    let (mut tokens, mut kept) = (stream.into_iter(), Vec::new());
    while let Some(token) = tokens.next() {
        let is_test = kept.last().is_some_and(|last| is(last, "#"))
            && token.to_string().replace(' ', "") == "[cfg(test)]";
        // A field or variant is kept, because it does not end as an item does.
        let head = || tokens.clone().take_while(|next| !is(next, ":") && !is(next, ",") && !ends_item(next));
        if is_test && head().any(|next| ["mod", "use", "fn", "impl"].iter().any(|word| is(&next, word))) {
            tokens.find(ends_item);
        } else {
            kept.push(token);
        }
    }
    kept
}
