//! `#[derive(Param)]`.

use proc_macro2::TokenStream;
use quote::quote;
use syn::punctuated::Punctuated;
use syn::{Data, DeriveInput, Error, LitStr, Result, Token, Variant};

use crate::attributes::{find, kebab};

pub(crate) fn expand(input: &DeriveInput) -> Result<TokenStream> {
    let ident = &input.ident;
    let Data::Enum(data) = &input.data else {
        return Err(Error::new_spanned(ident, "a parameter chooses among the variants of an enum"));
    };
    let variants: Vec<_> = data.variants.iter().map(|variant| &variant.ident).collect();
    let numbers: Vec<u64> = (0..variants.len() as u64).collect();
    let mut output = quote! {
        impl ::sim::params::Param for #ident {
            fn of((number, _): (u64, u64)) -> Self {
                match number {
                    #(#numbers => Self::#variants,)*
                    _ => Self::default(),
                }
            }
        }

        impl ::sim::params::ParamValue for #ident {
            fn to_range(&self) -> (u64, u64) {
                match *self {
                    #(Self::#variants => (#numbers, #numbers),)*
                }
            }
        }
    };
    if data.variants.iter().any(|variant| find("choice", &variant.attrs).is_some()) {
        let choices = data.variants.iter().map(choice).collect::<Result<Vec<_>>>()?;
        output.extend(quote! {
            impl ::sim::params::Choices for #ident {
                const CHOICES: &'static [(&'static str, &'static str)] = &[#(#choices),*];
            }
        });
    }
    Ok(output)
}

/// The id and title of a variant, from `#[choice("Title")]` or `#[choice("id", "Title")]`.
fn choice(variant: &Variant) -> Result<TokenStream> {
    let usage = || Error::new_spanned(&variant.ident, "expected #[choice(\"Title\")] or #[choice(\"id\", \"Title\")]");
    let attribute = find("choice", &variant.attrs).ok_or_else(usage)?;
    let texts = attribute.parse_args_with(Punctuated::<LitStr, Token![,]>::parse_terminated)?;
    let (id, title) = match texts.iter().collect::<Vec<_>>()[..] {
        [title] => (kebab(&variant.ident), title),
        [id, title] => (id.value(), title),
        _ => return Err(usage()),
    };
    Ok(quote!((#id, #title)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_variant_has_a_choice_or_none_has() {
        let compiles =
            |variants: &str| expand(&syn::parse_str(&format!("enum Mode {{ {variants} }}")).unwrap()).is_ok();
        assert!(compiles("A, B") && compiles(r#"#[choice("a")] A, #[choice("b", "B")] B"#));
        assert!(!compiles(r#"#[choice("a")] A, B"#) && !compiles("#[choice()] A"));
    }
}
