//! A static file server for the page, on loopback only.

use std::fs;
use std::io::{self, ErrorKind};
use std::net::{Ipv4Addr, TcpListener};
use std::ops::Range;
use std::path::{Component, Path, PathBuf};
use std::sync::Arc;

use oxhttp::ListeningServer;
use oxhttp::model::{Body, Method, Request, Response, StatusCode, header};
use percent_encoding::percent_decode_str;

use crate::exit::Failure;

/// The ports that are tried without `--port`. The browser keeps the page's preferences per port, so a stable one is best.
const DEFAULT_PORTS: Range<u16> = 8080..8130;

const CONTENT_SECURITY_POLICY: &str = "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'";

const TEXT: &str = "text/plain; charset=utf-8";

/// A text that is served beside the page.
pub struct Extra {
    pub name: &'static str,
    pub text: String,
}

/// A server that runs on its own threads.
pub struct Server {
    listening: ListeningServer,
    port: u16,
}

impl Server {
    /// The address of the page.
    pub fn url(&self) -> String {
        format!("http://127.0.0.1:{}/", self.port)
    }

    /// Serves until the process ends.
    pub fn wait(self) -> Result<(), Failure> {
        self.listening.join().map_err(|error| Failure::Input(format!("the server stopped: {error}")))
    }
}

/// Serves a folder, and any extra texts, on this port, or on the first free default port.
pub fn start(folder: &Path, port: Option<u16>, extras: Vec<Extra>) -> Result<Server, Failure> {
    let extras: Arc<[Extra]> = extras.into();
    let root = folder.canonicalize().map_err(|error| Failure::Input(format!("{}: {error}", folder.display())))?;
    if let Some(port) = port {
        return listen(&root, extras, port)
            .map_err(|error| Failure::Input(format!("--port: cannot use {port}: {error}")));
    }
    for port in DEFAULT_PORTS {
        match listen(&root, Arc::clone(&extras), port) {
            Err(error) if error.kind() == ErrorKind::AddrInUse => {}
            result => return result.map_err(|error| Failure::Input(format!("cannot use port {port}: {error}"))),
        }
    }
    let (first, last) = (DEFAULT_PORTS.start, DEFAULT_PORTS.end - 1);
    Err(Failure::Input(format!("ports {first} to {last} are all in use; choose one with --port")))
}

fn listen(root: &Path, extras: Arc<[Extra]>, mut port: u16) -> io::Result<Server> {
    if port == 0 {
        // oxhttp does not tell which port it got.
        port = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?.port();
    }
    let root = root.to_path_buf();
    let server = oxhttp::Server::new(move |request| respond(&root, &extras, request));
    Ok(Server { listening: server.bind((Ipv4Addr::LOCALHOST, port)).spawn()?, port })
}

fn respond(root: &Path, extras: &[Extra], request: &Request<Body>) -> Response<Body> {
    let is_head = request.method() == Method::HEAD;
    let path = request.uri().path();
    let file = match extras.iter().find(|extra| path.strip_prefix('/') == Some(extra.name)) {
        Some(extra) => Some((content_type(Path::new(extra.name)), extra.text.clone().into_bytes())),
        None => resolve(root, path).and_then(|path| Some((content_type(&path), fs::read(path).ok()?))),
    };
    let (status, content_type, body) = match file {
        _ if request.method() != Method::GET && !is_head => {
            (StatusCode::METHOD_NOT_ALLOWED, TEXT, b"only GET and HEAD are allowed\n".to_vec())
        }
        Some((content_type, body)) => (StatusCode::OK, content_type, body),
        None => (StatusCode::NOT_FOUND, TEXT, b"there is no such file\n".to_vec()),
    };
    Response::builder()
        .status(status)
        .header(header::ALLOW, "GET, HEAD")
        .header(header::CONTENT_TYPE, content_type)
        .header(header::CACHE_CONTROL, "no-cache")
        .header(header::CONTENT_SECURITY_POLICY, CONTENT_SECURITY_POLICY)
        .header(header::X_CONTENT_TYPE_OPTIONS, "nosniff")
        .body(if is_head { Body::empty() } else { Body::from(body) })
        .expect("the headers are valid")
}

/// The file that the path of a URL names, unless it is outside `root`, also by way of a symbolic link.
fn resolve(root: &Path, url_path: &str) -> Option<PathBuf> {
    let decoded = percent_decode_str(url_path).decode_utf8().ok()?;
    let mut relative = PathBuf::from(decoded.trim_start_matches('/'));
    if decoded.ends_with('/') {
        relative.push("index.html");
    }
    if !relative.components().all(|part| matches!(part, Component::Normal(_))) {
        return None;
    }
    root.join(relative).canonicalize().ok().filter(|file| file.starts_with(root))
}

fn content_type(file: &Path) -> &'static str {
    match file.extension().and_then(|extension| extension.to_str()).unwrap_or_default() {
        "html" => "text/html; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "wasm" => "application/wasm",
        "css" => "text/css; charset=utf-8",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "json" | "map" => "application/json",
        "webmanifest" => "application/manifest+json",
        "xml" => "application/xml",
        "woff2" => "font/woff2",
        "txt" | "toml" | "log" => TEXT,
        _ => "application/octet-stream",
    }
}
