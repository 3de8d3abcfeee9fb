//! `#[derive(Named)]`.

use proc_macro2::TokenStream;
use quote::quote;
use syn::{Data, DeriveInput, Error, Fields, Result, Variant};

use crate::attributes::{is_inner, wire_name};

pub(crate) fn expand(input: &DeriveInput) -> Result<TokenStream> {
    let (impl_generics, type_generics, where_clause) = input.generics.split_for_impl();
    let (ident, name) = (&input.ident, wire_name(&input.ident, &input.attrs)?);
    let body = match &input.data {
        Data::Struct(_) => quote!(#name),
        Data::Enum(data) if data.variants.is_empty() => quote!(match *self {}),
        Data::Enum(data) => {
            let arms = data.variants.iter().map(arm).collect::<Result<Vec<_>>>()?;
            quote!(match self { #(#arms)* })
        }
        Data::Union(_) => return Err(Error::new_spanned(ident, "a union has no name")),
    };
    Ok(quote! {
        impl #impl_generics ::sim::Named for #ident #type_generics #where_clause {
            #[allow(unused_variables)]
            fn name(&self) -> &'static str {
                #body
            }
        }
    })
}

fn arm(variant: &Variant) -> Result<TokenStream> {
    let (ident, name) = (&variant.ident, wire_name(&variant.ident, &variant.attrs)?);
    Ok(match &variant.fields {
        Fields::Named(fields) => {
            let fields = fields.named.iter().map(|field| &field.ident);
            quote!(Self::#ident { #(#fields),* } => #name,)
        }
        _ if is_inner(variant) => quote!(Self::#ident(it) => ::sim::Named::name(it),),
        _ => quote!(Self::#ident { .. } => #name,),
    })
}
