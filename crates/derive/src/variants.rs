//! `#[derive(Variants)]`.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::{Data, DeriveInput, Error, Field, PathArguments, PathSegment, Result, Type, TypePath, Variant};

use crate::attributes::kebab;

pub(crate) fn expand(input: &DeriveInput) -> Result<TokenStream> {
    let DeriveInput { ident, vis, .. } = input;
    let Data::Enum(data) = &input.data else { return Err(Error::new_spanned(ident, "only enums have variants")) };
    let methods = data.variants.iter().map(|Variant { ident, fields, .. }| {
        let Some(Field { ty, .. }) = fields.iter().next().filter(|_| fields.len() == 1) else {
            return Err(Error::new_spanned(ident, "each variant needs exactly one field"));
        };
        let (method, kind) = (format_ident!("{}", kebab(ident).replace('-', "_")), unboxed(ty));
        let documentation = format!("The `{ident}`, if it is one.");
        Ok(quote! {
            #[doc = #documentation]
            #[must_use]
            #[allow(dead_code)]
            #vis fn #method(&self) -> Option<&#kind> {
                if let Self::#ident(it) = self { Some(it) } else { None }
            }
        })
    });
    let methods = methods.collect::<Result<Vec<_>>>()?;
    Ok(quote! {
        impl #ident {
            #(#methods)*
        }
    })
}

/// `T` for `Box<T>`; any other type is unchanged.
fn unboxed(kind: &Type) -> TokenStream {
    if let Type::Path(TypePath { path, .. }) = kind
        && let Some(PathSegment { ident, arguments: PathArguments::AngleBracketed(arguments) }) = path.segments.last()
        && ident == "Box"
    {
        let inner = &arguments.args;
        quote!(#inner)
    } else {
        quote!(#kind)
    }
}
