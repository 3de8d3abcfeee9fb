//! `#[derive(Operation)]`.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::{Data, DeriveInput, Error, Fields, Ident, Member, Result};

use crate::attributes::{is_inner, wire_name};

pub(crate) fn expand(input: &DeriveInput) -> Result<TokenStream> {
    let ident = &input.ident;
    let (mut read, mut inner, mut args) = (Vec::new(), Vec::new(), Vec::new());
    let mut add = |path: TokenStream, name: TokenStream, fields: &Fields| {
        // Braces work for tuple variants too: `Self::Put { 0: key }`.
        let members: Vec<Member> = fields.members().collect();
        let bound: Vec<Ident> = (0..members.len()).map(|place| format_ident!("field_{place}")).collect();
        read.push(quote!(#name => Some(#path { #(#members: ::sim::operation::Argument::take(args)?),* }),));
        args.push(quote!(#path { #(#members: #bound),* } => vec![#(::sim::operation::Argument::arg(#bound)),*],));
    };
    match &input.data {
        Data::Struct(data) => add(quote!(Self), wire_name(ident, &input.attrs)?, &data.fields),
        Data::Enum(data) => {
            for variant in &data.variants {
                let case = &variant.ident;
                if is_inner(variant) {
                    inner.push(case);
                } else {
                    add(quote!(Self::#case), wire_name(case, &variant.attrs)?, &variant.fields);
                }
            }
        }
        Data::Union(_) => return Err(Error::new_spanned(ident, "a union is no operation")),
    }
    Ok(quote! {
        impl ::sim::Operation for #ident {
            #[allow(unused_variables)]
            fn read(name: &str, args: &mut ::sim::Args) -> Option<Self> {
                #(if let Some(it) = ::sim::Operation::read(name, args) {
                    return Some(Self::#inner(it));
                })*
                match name {
                    #(#read)*
                    _ => None,
                }
            }

            fn args(&self) -> Vec<::sim::Arg> {
                match self {
                    #(#args)*
                    #(Self::#inner(it) => ::sim::Operation::args(it),)*
                }
            }
        }
    })
}
