//! Converts and validates the arguments and results of `window.netsplit`.

use js_sys::{Array, Object, Symbol};
use lab::InputError;
use lab::input::error::Quoted;
use lab::input::json::DEPTH_MAX;
use serde::Serialize;
use serde_json::Value;
use serde_wasm_bindgen::Serializer;
use wasm_bindgen::{JsCast, JsValue};

/// The most values that one argument may contain, at any depth. The largest run has fewer.
const VALUES_MAX: u32 = 500_000;

/// Converts to plain objects and numbers, as `JSON.parse` would.
pub fn to_js(value: &Value) -> JsValue {
    // The serializer refuses integers above 2⁵³, such as the end of a span that is still open. `JSON.parse` rounds them.
    let converted = value.serialize(&Serializer::json_compatible());
    converted.or_else(|_| js_sys::JSON::parse(&value.to_string())).unwrap_or(JsValue::NULL)
}

/// Attributes an error that names no field to the whole argument.
pub fn placed(error: InputError, argument: &str) -> InputError {
    if error.place.is_empty() { error.within(argument) } else { error }
}

/// Converts the argument called `what` to JSON.
pub fn from_js(value: &JsValue, what: &str) -> Result<Value, InputError> {
    check_shape(value).map_err(|error| error.within(what))?;
    serde_wasm_bindgen::from_value(value.clone())
        .map_err(|error| InputError::new(what, format!("is not plain data: {error}")))
}

/// Rejects values whose conversion could exhaust the stack or memory: deep nesting, cycles, and objects that are referenced
/// many times. It does not recurse.
fn check_shape(value: &JsValue) -> Result<(), InputError> {
    let too_many = || InputError::new("", format!("has more than {VALUES_MAX} values"));
    let mut open = vec![(value.clone(), 0)];
    let mut count: u32 = 0;
    while let Some((value, depth)) = open.pop() {
        if !value.is_object() {
            continue;
        }
        if depth > DEPTH_MAX {
            return Err(InputError::new("", format!("is nested more than {DEPTH_MAX} levels deep")));
        }
        let items = match value.dyn_ref::<Array>() {
            Some(list) => list.clone(),
            // Maps, sets and the like are no JSON.
            None if Symbol::iterator().js_in(&value) => return Err(InputError::new("", "is not plain data")),
            None => Object::values(value.unchecked_ref()),
        };
        count = count.checked_add(items.length()).filter(|count| *count <= VALUES_MAX).ok_or_else(too_many)?;
        open.extend(items.iter().map(|item| (item, depth + 1)));
    }
    Ok(())
}

/// Reads an integer from 0 to `max`.
pub fn whole(value: &JsValue, field: &str, max: u64) -> Result<u64, InputError> {
    match value.as_f64() {
        Some(number) if number >= 0.0 && number <= max as f64 && number.fract() == 0.0 => Ok(number as u64),
        _ => Err(InputError::expected(field, format!("a whole number from 0 to {max}"), describe(value))),
    }
}

/// Reads a string.
pub fn text(value: &JsValue, field: &str) -> Result<String, InputError> {
    value.as_string().ok_or_else(|| InputError::expected(field, "a string", describe(value)))
}

/// Describes a value for an error: a number or a string as written, and anything else by its type.
pub fn describe(value: &JsValue) -> String {
    if let Some(number) = value.as_f64() {
        return number.to_string();
    }
    if let Some(text) = value.as_string() {
        return Quoted(&text).to_string();
    }
    if value.is_null() {
        return "null".to_owned();
    }

    match value.js_typeof().as_string().unwrap_or_default().as_str() {
        "undefined" => "undefined".to_owned(),
        "object" => "an object".to_owned(),
        other => format!("a {other}"),
    }
}
