//! `#[derive(Shared)]`.

use proc_macro2::TokenStream;
use quote::quote;
use syn::parse::{Parse, ParseStream};
use syn::{Data, DeriveInput, Error, Ident, Result, Token, Type};

pub(crate) fn expand(input: &DeriveInput) -> Result<TokenStream> {
    let DeriveInput { ident, vis, .. } = input;
    let Data::Enum(data) = &input.data else { return Err(Error::new_spanned(ident, "only variants share fields")) };
    let variants: Vec<&Ident> = data.variants.iter().map(|variant| &variant.ident).collect();
    let given = input.attrs.iter().filter(|attribute| attribute.path().is_ident("shared"));
    let methods = given.map(|attribute| {
        let SharedField { field, kind } = attribute.parse_args()?;
        let value = if matches!(kind, Type::Reference(_)) { quote!(#field) } else { quote!(*#field) };
        let documentation = format!("The field `{field}`, which every variant has.");
        Ok(quote! {
            #[doc = #documentation]
            #[must_use]
            #vis fn #field(&self) -> #kind {
                match self {
                    #(Self::#variants { #field, .. })|* => #value,
                }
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

/// The argument of `#[shared(tx: Tx)]`.
struct SharedField {
    field: Ident,
    kind: Type,
}

impl Parse for SharedField {
    fn parse(input: ParseStream<'_>) -> Result<Self> {
        let field = input.parse()?;
        input.parse::<Token![:]>()?;
        Ok(Self { field, kind: input.parse()? })
    }
}
