//! `#[derive(Flags)]`.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::{Data, DeriveInput, Error, Field, Result};

use crate::attributes::{arguments, documentation, wire_name};

pub(crate) fn expand(input: &DeriveInput) -> Result<TokenStream> {
    let ident = &input.ident;
    let Data::Struct(data) = &input.data else { return Err(Error::new_spanned(ident, "flags are fields of a struct")) };
    let (mut arms, mut constants) = (Vec::new(), Vec::new());
    for Field { ident: flag, attrs, vis, .. } in &data.fields {
        let Some(flag) = flag else { return Err(Error::new_spanned(ident, "a flag has a name")) };
        let name = wire_name(flag, attrs)?;
        let title = arguments("title", attrs)?.ok_or_else(|| Error::new_spanned(flag, "a flag has a title"))?;
        let (constant, summary) = (format_ident!("{}", flag.to_string().to_uppercase()), documentation(attrs)?);
        arms.push(quote!(#name => flags.#flag = true,));
        constants.push(quote! {
            #[doc = #summary]
            #vis const #constant: ::sim::Flag = ::sim::Flag { name: #name, title: #title, summary: #summary };
        });
    }
    Ok(quote! {
        impl #ident {
            #(#constants)*
        }

        impl ::sim::Flags for #ident {
            fn only(name: &str) -> Option<Self> {
                let mut flags = Self::default();
                match name {
                    #(#arms)*
                    _ => return None,
                }
                Some(flags)
            }
        }
    })
}
