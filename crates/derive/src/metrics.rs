//! `#[derive(Metrics)]`.

use proc_macro2::TokenStream;
use quote::quote;
use syn::{Data, DeriveInput, Error, Field, Result};

use crate::attributes::wire_name;

pub(crate) fn expand(input: &DeriveInput) -> Result<TokenStream> {
    let ident = &input.ident;
    let not_a_struct = || Error::new_spanned(ident, "metrics are the named fields of a struct");
    let Data::Struct(data) = &input.data else { return Err(not_a_struct()) };
    let (mut ids, mut fields) = (Vec::new(), Vec::new());
    for Field { ident: field, attrs, .. } in &data.fields {
        let field = field.as_ref().ok_or_else(not_a_struct)?;
        ids.push(wire_name(field, attrs)?);
        fields.push(field);
    }
    Ok(quote! {
        impl ::sim::Metrics for #ident {
            const IDS: &'static [&'static str] = &[#(#ids),*];

            fn values(&self) -> Vec<u64> {
                vec![#(self.#fields),*]
            }
        }
    })
}
