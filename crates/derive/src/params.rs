//! `#[derive(Params)]`.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::parse::{Parse, ParseStream};
use syn::{
    Attribute, Data, DeriveInput, Error, Expr, ExprLit, ExprRange, Field, Ident, Lit, LitStr, Meta, RangeLimits,
    Result, Token, Type,
};

use crate::attributes::{find, kebab};

pub(crate) fn expand(input: &DeriveInput) -> Result<TokenStream> {
    let DeriveInput { ident, vis, .. } = input;
    let Data::Struct(data) = &input.data else {
        return Err(Error::new_spanned(ident, "a configuration is a struct"));
    };
    let (mut fields, mut keys, mut factors) = (Vec::new(), Vec::new(), Vec::new());
    let (mut spec_names, mut specs) = (Vec::new(), Vec::new());
    for Field { ident: field, attrs, ty, .. } in &data.fields {
        let (Some(field), Some(attribute)) = (field, find("param", attrs)) else { continue };
        let options = match &attribute.meta {
            Meta::Path(_) => Options::default(),
            _ => attribute.parse_args()?,
        };
        let key = options.key.clone().unwrap_or_else(|| kebab(field));
        factors.push(match (unit_suffix(&key), unit_suffix(&kebab(field))) {
            (Some("ms"), Some("us")) => 1_000_u64,
            (one, other) if one == other => 1,
            _ => return Err(Error::new_spanned(attribute, format!("{key} and {field} differ in their units"))),
        });
        if options.has_spec {
            let name = format_ident!("{}", key.replace('-', "_").to_uppercase(), span = field.span());
            let (spec, doc) = (options.spec(&key, ty, attribute)?, format!("The parameter `{key}`."));
            specs.push(quote! {
                #[doc = #doc]
                #vis const #name: ::sim::ParamSpec = #spec;
            });
            spec_names.push(name);
        }
        fields.push(field);
        keys.push(key);
    }
    let names: Vec<Ident> = (0..keys.len()).map(|index| format_ident!("KEY_{index}")).collect();
    let (impl_generics, type_generics, where_clause) = input.generics.split_for_impl();
    Ok(quote! {
        #[allow(clippy::unnecessary_cast)]
        impl #impl_generics #ident #type_generics #where_clause {
            #(#specs)*
        }

        impl #impl_generics ::sim::Params for #ident #type_generics #where_clause {
            const KEYS: &'static [&'static str] = &[#(#keys),*];
            const SPECS: &'static [::sim::ParamSpec] = &[#(Self::#spec_names),*];

            #[allow(unused_variables)]
            fn set(&mut self, key: ::sim::ParamKey, (low, high): (u64, u64)) -> bool {
                #(const #names: ::sim::ParamKey = ::sim::ParamKey::of(#keys);)*
                match key {
                    #(#names => {
                        let value = (low.saturating_mul(#factors), high.saturating_mul(#factors));
                        self.#fields = ::sim::params::Param::of(value);
                    })*
                    _ => return false,
                }
                #[allow(unreachable_code)]
                true
            }
        }
    })
}

/// The arguments of `#[param(…)]`.
#[derive(Default)]
struct Options {
    key: Option<String>,
    /// Whether anything follows the key.
    has_spec: bool,
    title: Option<Expr>,
    default: Option<Expr>,
    bounds: Option<Expr>,
    choices: Option<Expr>,
    unit: Option<Expr>,
    live: bool,
}

impl Parse for Options {
    fn parse(input: ParseStream<'_>) -> Result<Self> {
        let mut options = Self::default();
        if input.peek(LitStr) {
            options.key = Some(input.parse::<LitStr>()?.value());
        } else {
            options.parse_option(input)?;
        }
        while !input.is_empty() {
            input.parse::<Token![,]>()?;
            if !input.is_empty() {
                options.parse_option(input)?;
            }
        }
        Ok(options)
    }
}

impl Options {
    fn parse_option(&mut self, input: ParseStream<'_>) -> Result<()> {
        let name: Ident = input.parse()?;
        self.has_spec = true;
        let slot = match name.to_string().as_str() {
            "live" => {
                self.live = true;
                return Ok(());
            }
            "title" => &mut self.title,
            "default" => &mut self.default,
            "bounds" => &mut self.bounds,
            "choices" => &mut self.choices,
            "unit" => &mut self.unit,
            _ => return Err(Error::new_spanned(name, "expected title, default, bounds, choices, unit or live")),
        };
        input.parse::<Token![=]>()?;
        if slot.replace(input.parse()?).is_some() {
            return Err(Error::new_spanned(name, "this option is given twice"));
        }
        Ok(())
    }

    /// The `ParamSpec` of a field, as a constant expression.
    fn spec(&self, key: &str, field_type: &Type, attribute: &Attribute) -> Result<TokenStream> {
        let error = |message| Error::new_spanned(attribute, message);
        let title = self.title.as_ref().ok_or_else(|| error("a parameter needs a title"))?;
        let single = |value: &Expr| quote!(((#value) as u64, (#value) as u64));
        let (kind, default, bounds) = match (&self.default, &self.bounds, &self.choices) {
            (_, Some(_), Some(_)) => return Err(error("a parameter has bounds or choices, not both")),
            (None, Some(_), None) => return Err(error("a number needs a default")),
            (Some(range @ Expr::Range(_)), Some(bounds), None) => (quote!(Range), pair(range)?, pair(bounds)?),
            (Some(number), Some(bounds), None) => (quote!(Number), single(number), pair(bounds)?),
            (Some(on @ Expr::Lit(ExprLit { lit: Lit::Bool(_), .. })), None, None) => {
                (quote!(Switch), single(on), quote!((0, 1)))
            }
            (default, None, choices) => {
                let choices = match choices {
                    Some(choices) => quote!(&#choices),
                    None => quote!(<#field_type as ::sim::params::Choices>::CHOICES),
                };
                let default = default.as_ref().map_or_else(|| quote!((0, 0)), single);
                (quote!(Choice(#choices)), default, quote!((0, (#choices).len() as u64 - 1)))
            }
        };
        let implied_unit = unit_suffix(key).map_or("", |suffix| if suffix == "us" { "µs" } else { suffix });
        let unit = self.unit.as_ref().map_or_else(|| quote!(#implied_unit), |unit| quote!(#unit));
        let live = self.live;
        Ok(quote! {
            ::sim::ParamSpec {
                key: #key,
                title: #title,
                kind: ::sim::params::ParamKind::#kind,
                default: #default,
                bounds: #bounds,
                unit: #unit,
                live: #live,
            }
        })
    }
}

/// Converts `low..=high` to `(low, high)`.
fn pair(range: &Expr) -> Result<TokenStream> {
    match range {
        Expr::Range(ExprRange { start: Some(low), end: Some(high), limits: RangeLimits::Closed(_), .. }) => {
            Ok(quote!((#low, #high)))
        }
        _ => Err(Error::new_spanned(range, "expected an inclusive range, such as 1..=100")),
    }
}

/// The unit at the end of a kebab-case name, if there is one.
fn unit_suffix(name: &str) -> Option<&str> {
    let (_, last) = name.rsplit_once('-')?;
    ["us", "ms", "ppm"].contains(&last).then_some(last)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error_of(field: &str) -> Option<String> {
        let input = syn::parse_str(&format!("struct Config {{ {field}: u64 }}")).unwrap();
        expand(&input).err().map(|error| error.to_string())
    }

    #[test]
    fn a_key_in_another_unit_than_its_field_is_refused() {
        for valid in ["#[param(\"wait-ms\")] wait_us", "#[param] wait_us", "#[param] count", "count"] {
            assert_eq!(error_of(valid), None, "{valid}");
        }
        for (key, field) in [("wait-us", "wait_ms"), ("wait-ms", "wait"), ("drift", "drift_ppm")] {
            let error = error_of(&format!("#[param(\"{key}\")] {field}"));
            assert_eq!(error, Some(format!("{key} and {field} differ in their units")));
        }
    }

    #[test]
    fn an_incomplete_or_contradictory_declaration_is_refused() {
        for (options, error) in [
            ("live", "a parameter needs a title"),
            (r#"title = "N", bounds = 1..=3"#, "a number needs a default"),
            (r#"title = "N", default = 1, bounds = 1..3"#, "expected an inclusive range, such as 1..=100"),
            (r#"title = "N", bounds = 1..=3, choices = ALL"#, "a parameter has bounds or choices, not both"),
            (r#"title = "N", title = "M""#, "this option is given twice"),
            (r#"title = "N", max = 3"#, "expected title, default, bounds, choices, unit or live"),
        ] {
            assert_eq!(error_of(&format!("#[param({options})] count")).as_deref(), Some(error));
        }
    }
}
