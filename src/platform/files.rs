//! Reads and saves the user's files.

use lab::input::text::{Decoded, decode};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;

use super::events::target_element;
use super::window;

/// Reads the name and text of each file selected in a file input. `bytes_max` limits their total size.
pub fn read_selected(
    event: &web_sys::Event,
    bytes_max: f64,
    then: impl FnOnce(Result<Vec<(String, Decoded)>, String>) + 'static,
) {
    let input = target_element(event).and_then(|target| target.dyn_into::<web_sys::HtmlInputElement>().ok());
    let Some(list) = input.and_then(|input| input.files()).filter(|list| list.length() > 0) else { return };
    let files = (0..list.length()).filter_map(|index| list.get(index)).collect();
    wasm_bindgen_futures::spawn_local(async move { then(read_files(files, bytes_max).await) });
}

async fn read_files(files: Vec<web_sys::File>, bytes_max: f64) -> Result<Vec<(String, Decoded)>, String> {
    let (mut texts, mut bytes) = (Vec::new(), 0.0);
    for file in files {
        let name = file.name();
        bytes += file.size();
        if bytes > bytes_max {
            let subject = if texts.is_empty() { name } else { "The selection".to_owned() };
            return Err(format!("{subject} is larger than {} MiB", bytes_max / 1_048_576.0));
        }
        let text = decode_buffer(file.array_buffer()).await.map_err(|problem| format!("{name} {problem}"))?;
        texts.push((name, text));
    }
    Ok(texts)
}

/// Decodes a promised `ArrayBuffer` the way the command line decodes files.
pub(super) async fn decode_buffer(buffer: js_sys::Promise) -> Result<Decoded, String> {
    let buffer = JsFuture::from(buffer).await.map_err(|_| "cannot be read".to_owned())?;
    decode(&js_sys::Uint8Array::new(&buffer).to_vec()).map_err(|error| error.problem)
}

/// Downloads a JSON text as a file.
pub fn download(name: &str, text: &str) {
    let link = window().document().and_then(|document| document.create_element("a").ok());
    let Some(link) = link.and_then(|link| link.dyn_into::<web_sys::HtmlElement>().ok()) else { return };
    let text: String = js_sys::encode_uri_component(text).into();
    let _ = link.set_attribute("download", name);
    let _ = link.set_attribute("href", &format!("data:application/json;charset=utf-8,{text}"));
    link.click();
}
