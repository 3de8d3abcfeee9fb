//! `#[derive(Inspect)]`.

use proc_macro2::TokenStream;
use quote::quote;
use syn::{Data, DeriveInput, Error, Fields, LitStr, Member, Meta, Result};

use crate::attributes::{bind_fields, binding, find, kebab, plain_name};

pub(crate) fn expand(input: &DeriveInput) -> Result<TokenStream> {
    let ident = &input.ident;
    let mut arms = Vec::new();
    match &input.data {
        Data::Struct(data) => arms.push(arm(&quote!(Self), &kebab(ident), &data.fields)?),
        Data::Enum(data) => {
            for variant in &data.variants {
                let name = &variant.ident;
                arms.push(arm(&quote!(Self::#name), &kebab(name), &variant.fields)?);
            }
        }
        Data::Union(_) => return Err(Error::new_spanned(ident, "a union cannot be inspected")),
    }
    let (impl_generics, type_generics, where_clause) = input.generics.split_for_impl();
    Ok(quote! {
        impl #impl_generics ::sim::Inspect for #ident #type_generics #where_clause {
            #[allow(unused_variables)]
            fn inspect(&self) -> ::sim::inspect::Detail {
                match self { #(#arms)* }
            }
        }
    })
}

/// The match arm for a struct or for one variant.
fn arm(path: &TokenStream, name: &str, fields: &Fields) -> Result<TokenStream> {
    let mut entries = Vec::new();
    for (field, member) in fields.iter().zip(fields.members()) {
        let Some(attribute) = find("inspect", &field.attrs) else { continue };
        let key = match (&attribute.meta, &member) {
            (Meta::Path(_), Member::Named(name)) => plain_name(name),
            _ => attribute.parse_args::<LitStr>()?.value(),
        };
        let value = binding(&member);
        entries.push(quote!((::sim::Inspect::inspect(#key), ::sim::Inspect::inspect(#value))));
    }
    let detail = match fields {
        Fields::Unit => quote!(::sim::Inspect::inspect(#name)),
        Fields::Unnamed(_) if fields.len() == 1 && entries.is_empty() => quote!(::sim::Inspect::inspect(field_0)),
        _ => quote!(::sim::inspect::Detail::Map(vec![#(#entries),*])),
    };
    let fields = bind_fields(fields);
    Ok(quote!(#path #fields => #detail,))
}
