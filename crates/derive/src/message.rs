//! `#[derive(Message)]`.

use proc_macro2::TokenStream;
use quote::quote;
use syn::{Data, DeriveInput, Error, Result};

use crate::attributes::{arguments, bind_fields};

pub(crate) fn expand(input: &DeriveInput) -> Result<TokenStream> {
    let ident = &input.ident;
    let Data::Enum(data) = &input.data else {
        return Err(Error::new_spanned(ident, "messages are the variants of an enum"));
    };
    let (mut kinds, mut hues) = (Vec::new(), Vec::new());
    for variant in &data.variants {
        let (name, fields) = (&variant.ident, bind_fields(&variant.fields));
        let kind = arguments("kind", &variant.attrs)?.unwrap_or_else(|| quote!(Data));
        let hue = arguments("hue", &variant.attrs)?.map_or_else(|| quote!(None), |hue| quote!(Some(#hue)));
        kinds.push(quote!(Self::#name #fields => #kind,));
        hues.push(quote!(Self::#name #fields => #hue,));
    }
    let (impl_generics, type_generics, where_clause) = input.generics.split_for_impl();
    Ok(quote! {
        #[allow(unused_variables, unused_imports)]
        impl #impl_generics ::sim::Message for #ident #type_generics #where_clause {
            fn kind(&self) -> ::sim::inspect::MessageKind {
                use ::sim::inspect::MessageKind::{Ack, Data, Refusal, Reply, Request};
                match self { #(#kinds)* }
            }

            fn hue(&self) -> Option<u64> {
                match self { #(#hues)* }
            }
        }
    })
}
