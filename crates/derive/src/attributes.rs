//! Attribute parsing and naming rules that several derives share.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::ext::IdentExt;
use syn::{Attribute, Expr, ExprLit, Fields, Ident, Lit, Member, Result};

/// The name in `#[named(…)]`, or else the identifier in kebab-case.
pub(crate) fn wire_name(ident: &Ident, attributes: &[Attribute]) -> Result<TokenStream> {
    let derived = kebab(ident);
    Ok(arguments("named", attributes)?.unwrap_or_else(|| quote!(#derived)))
}

/// Whether a variant has `#[inner]`, and so delegates to its only field.
pub(crate) fn is_inner(variant: &syn::Variant) -> bool {
    find("inner", &variant.attrs).is_some()
}

/// The first attribute with this name.
pub(crate) fn find<'a>(name: &str, attributes: &'a [Attribute]) -> Option<&'a Attribute> {
    attributes.iter().find(|attribute| attribute.path().is_ident(name))
}

/// The tokens inside `#[name(…)]`.
pub(crate) fn arguments(name: &str, attributes: &[Attribute]) -> Result<Option<TokenStream>> {
    find(name, attributes).map(|attribute| Ok(attribute.meta.require_list()?.tokens.clone())).transpose()
}

/// A doc comment, joined into one line.
pub(crate) fn documentation(attributes: &[Attribute]) -> Result<String> {
    let mut lines = Vec::new();
    for attribute in attributes.iter().filter(|attribute| attribute.path().is_ident("doc")) {
        if let Expr::Lit(ExprLit { lit: Lit::Str(line), .. }) = &attribute.meta.require_name_value()?.value {
            lines.push(line.value().trim().to_owned());
        }
    }
    Ok(lines.join(" "))
}

/// Converts `RequestVote` and `request_vote` to `request-vote`.
pub(crate) fn kebab(ident: &Ident) -> String {
    let mut words = String::new();
    for letter in ident.to_string().chars() {
        if letter.is_uppercase() && !words.is_empty() {
            words.push('-');
        }
        words.extend(if letter == '_' { '-' } else { letter }.to_lowercase());
    }
    words
}

/// The variable that [`bind_fields`] gives a field: its name, or `field_0`, `field_1` and so on in a tuple.
pub(crate) fn binding(member: &Member) -> Ident {
    match member {
        Member::Named(name) => name.clone(),
        Member::Unnamed(index) => format_ident!("field_{}", index.index),
    }
}

/// The part of a pattern that binds every field: `{ term, granted }` or `(field_0, field_1)`.
pub(crate) fn bind_fields(fields: &Fields) -> TokenStream {
    let bindings = fields.members().map(|member| binding(&member));
    match fields {
        Fields::Named(_) => quote!({ #(#bindings),* }),
        Fields::Unnamed(_) => quote!((#(#bindings),*)),
        Fields::Unit => quote!(),
    }
}

/// An identifier as text, without the `r#` of a raw one.
pub(crate) fn plain_name(ident: &Ident) -> String {
    ident.unraw().to_string()
}
