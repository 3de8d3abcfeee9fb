//! Writes figures as SVG: elements for the page, and standalone pictures for exports.

use std::fmt::Write as _;
use std::sync::LazyLock;

use view::geometry::Size;
use view::scene::{Callout, Headline};
use view::shapes::Anchor;
use view::{Stage, Theme};

use crate::diagrams::arranger::Arranger;
use crate::diagrams::space_time::Sheet;
use crate::draw;
use crate::layout::annotations::{Annotations, Overflow};
use crate::layout::{Layout, Viewport};
pub use crate::output::export_header::Caption;
use crate::output::export_header::{HEADLINE_PITCH, Header, headline_row};
use crate::shapes::bounds;
use crate::shapes::color::Color;
use crate::shapes::figure::{Figure, ICON_BOX, StyleClass, push_number};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;
use crate::shapes::text_direction::TextDirection;

/// The defaults of a file. The fallback fonts are close to Inter in width. A page's direction must not move its texts.
pub(crate) const ROOT_ATTRIBUTES: &str = "fill=\"none\" font-weight=\"400\" font-family=\"Inter,Helvetica,Arial,sans-serif\" text-rendering=\"geometricPrecision\" direction=\"ltr\"";

/// The attributes that paint a fill and a stroke in each color of the light theme, by the color's name.
static LIGHT_PAINTS: LazyLock<Vec<(&str, [String; 2])>> = LazyLock::new(|| {
    let attributes = |property: &str, value: &str| {
        paint(property, value).iter().map(|(name, value)| format!(" {name}=\"{value}\"")).collect()
    };
    let palette = Color::palette(Theme::Light).into_iter();
    palette.map(|(name, value)| (name, ["fill", "stroke"].map(|property| attributes(property, &value)))).collect()
});

/// The weight of a text that names none.
const NORMAL_WEIGHT: u16 = 400;

/// The space around the content of a cropped picture, in pixels.
const CROP_MARGIN: f64 = 20.0;
/// The least width of a cropped picture, which leaves room for a caption, in pixels.
const CROP_WIDTH_MIN: f64 = 480.0;

/// The place where some markup is shown.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Medium {
    /// The page, with its font and its style sheet.
    Page,
    /// A document with the page's style sheet, but perhaps without its font.
    Styled,
    /// A file, whose viewer may have neither.
    File,
}

/// Returns the figures as SVG elements. Colors are classes, and lines take their caps and joins from an ancestor.
#[must_use]
pub fn markup(figures: &[Figure]) -> String {
    elements(figures, Medium::Page)
}

/// Like [`markup`], but each text has a fixed width, so that it fits whichever font the viewer has.
#[must_use]
pub fn fitted_markup(figures: &[Figure]) -> String {
    elements(figures, Medium::Styled)
}

/// Like [`fitted_markup`], for a file. The light colors are also attributes, which need no style sheet.
#[must_use]
pub fn portable_markup(figures: &[Figure]) -> String {
    elements(figures, Medium::File)
}

/// The properties that paint with a hex color. Its opacity is apart, because many programs cannot read eight digits.
fn paint(property: &str, value: &str) -> Vec<(String, String)> {
    let (color, alpha) = value.split_at(value.len().min(7));
    let mut properties = vec![(property.to_owned(), color.to_owned())];
    if let Ok(alpha) = u8::from_str_radix(alpha, 16) {
        properties.push((format!("{property}-opacity"), format!("{:.2}", f64::from(alpha) / 255.0)));
    }
    properties
}

fn push_light_colors(out: &mut String, fill: Color, stroke: Color) {
    let paints = |color: Color| LIGHT_PAINTS.iter().find(|(name, _)| *name == color.name()).map(|(_, paints)| paints);
    out.push_str(paints(fill).map_or("", |[fill, _]| fill));
    out.push_str(paints(stroke).map_or("", |[_, stroke]| stroke));
}

/// The rectangle behind a picture.
pub(crate) fn background(class: &str, width: f64, height: f64) -> String {
    let mut out = format!("<rect class=\"{class}\" width=\"{width}\" height=\"{height}\"");
    push_light_colors(&mut out, Color::Ground, Color::None);
    out + "/>"
}

/// Appends the attributes that fit a text to its width in the page's font. Other scripts have no known widths.
fn push_text_length(out: &mut String, font: Font, text: &str) {
    if text.chars().count() > 2 && text.chars().all(|it| matches!(it, ' '..='ÿ' | '\u{2000}'..='\u{2bff}')) {
        attribute(out, " textLength=\"", &[font.width(text.trim())], "\" lengthAdjust=\"spacingAndGlyphs\"");
    }
}

fn elements(figures: &[Figure], medium: Medium) -> String {
    let mut out = String::with_capacity(figures.len() * 140);
    for figure in figures {
        match figure {
            Figure::Path { d, fill, stroke, width, dash, class, .. } => {
                open_path(&mut out, d, *fill, *stroke, *width, *class, medium);
                if !dash.is_empty() {
                    attribute(&mut out, " stroke-dasharray=\"", dash, "\"");
                }
                out.push_str("/>");
            }
            Figure::Icon { d, x, y, size, stroke, fill, width, .. } => {
                open_path(&mut out, d, *fill, *stroke, *width, None, medium);
                attribute(&mut out, " transform=\"translate(", &[*x, *y], ")");
                let thousandths = (size / ICON_BOX * 1_000.0).round() as u32;
                let _ = write!(out, " scale({}.{:03})\"/>", thousandths / 1_000, thousandths % 1_000);
            }
            Figure::Text { x, y, text, size, weight, anchor, fill, class, .. } => {
                let class = class_suffix(*class);
                let _ = write!(out, "<text class=\"fill-{}{class}\"", fill.name());
                if medium != Medium::File || *weight != NORMAL_WEIGHT {
                    let _ = write!(out, " font-weight=\"{weight}\"");
                }
                attribute(&mut out, " font-size=\"", &[*size], "\"");
                attribute(&mut out, " x=\"", &[*x], "\"");
                attribute(&mut out, " y=\"", &[*y], "\"");
                if medium == Medium::File {
                    push_light_colors(&mut out, *fill, Color::None);
                }
                if medium != Medium::Page {
                    push_text_length(&mut out, Font { size: *size, bold: *weight > 500 }, text);
                } else {
                    // Hinting would change the widths that the layout has measured.
                    out.push_str(" text-rendering=\"geometricPrecision\"");
                }
                out.push_str(match anchor {
                    Anchor::Start => "",
                    Anchor::Middle => " text-anchor=\"middle\"",
                    Anchor::End => " text-anchor=\"end\"",
                });
                // An isolate gives the text its own direction, and leaves its anchor where it is.
                let (open, close) = match TextDirection::of(text) {
                    TextDirection::RightToLeft => ("\u{2067}", "\u{2069}"),
                    TextDirection::LeftToRight => ("", ""),
                };
                let _ = write!(out, ">{open}{}{close}</text>", Escaped(text));
            }
        }
    }
    out
}

const fn class_suffix(class: Option<StyleClass>) -> &'static str {
    match class {
        None => "",
        Some(StyleClass::Halo) => " halo",
        Some(StyleClass::Line) => " line",
        Some(StyleClass::Area) => " area",
    }
}

fn open_path(
    out: &mut String,
    d: &str,
    fill: Color,
    stroke: Color,
    width: f64,
    class: Option<StyleClass>,
    medium: Medium,
) {
    let class = class_suffix(class);
    // In a file, a shape has neither a fill nor a stroke by default, and a stroke has a width of 1.
    let _ = match (fill, stroke, medium) {
        (Color::None, _, Medium::File) => write!(out, "<path class=\"stroke-{}", stroke.name()),
        (_, Color::None, Medium::File) => write!(out, "<path class=\"fill-{}", fill.name()),
        _ => write!(out, "<path class=\"fill-{} stroke-{}", fill.name(), stroke.name()),
    };
    let _ = write!(out, "{class}\" d=\"{d}\"");
    if medium == Medium::File {
        push_light_colors(out, fill, stroke);
    }
    if stroke != Color::None && (width != 1.0 || medium != Medium::File) {
        attribute(out, " stroke-width=\"", &[width], "\"");
    }
}

fn attribute(out: &mut String, before: &str, numbers: &[f64], after: &str) {
    out.push_str(before);
    for (index, number) in numbers.iter().enumerate() {
        if index > 0 {
            out.push(' ');
        }
        push_number(out, *number);
    }
    out.push_str(after);
}

/// Returns [`Canvas::of_stage`] as a standalone picture.
#[must_use]
pub fn picture(stage: Stage, viewport: Viewport, caption: Caption, time_us: f64, theme: Theme, title: &str) -> String {
    Canvas::of_stage(stage, viewport, &Annotations::NONE, caption, time_us).svg(theme, title)
}

/// Returns [`Canvas::laid_out`] as a standalone picture.
#[must_use]
pub fn laid_out(stage: &Stage, layout: &Layout, caption: Caption, time_us: f64, theme: Theme, title: &str) -> String {
    Canvas::laid_out(stage, layout, &Annotations::NONE, caption, time_us).svg(theme, title)
}

/// A standalone picture that is drawn but not yet written, so that it can be measured and cropped.
pub struct Canvas {
    figures: Vec<Figure>,
    /// The pixels per unit of the figures.
    scale: f64,
    /// The part of the figures that is shown, in pixels. The caption and the headlines go above it.
    area: Rect,
    caption: Caption,
    callout: Option<Callout>,
    headlines: Vec<Headline>,
    description: String,
}

impl Sheet {
    /// Writes a standalone picture.
    #[must_use]
    pub fn svg(self, theme: Theme, title: &str) -> String {
        Canvas::from(self).svg(theme, title)
    }
}

impl From<Sheet> for Canvas {
    fn from(sheet: Sheet) -> Self {
        let canvas = Self::new(sheet.figures, Size::new(sheet.bounds.width, sheet.bounds.height), sheet.description);
        Self { area: Rect { y: sheet.bounds.y, ..canvas.area }, ..canvas }
    }
}

impl Canvas {
    /// A picture of figures whose unit is the pixel.
    pub(crate) fn new(figures: Vec<Figure>, Size { width, height }: Size, description: String) -> Self {
        let area = Rect::new(0.0, 0.0, width.round(), height.round());
        Self { figures, scale: 1.0, area, caption: Caption::Hidden, callout: None, headlines: Vec::new(), description }
    }

    /// Lays out a stage and draws it at the viewport's size, with its caption and headlines at the top. A large architecture gets
    /// a larger picture.
    #[must_use]
    pub fn of_stage(
        mut stage: Stage,
        viewport: Viewport,
        annotations: &Annotations,
        caption: Caption,
        time_us: f64,
    ) -> Self {
        let headlines = stage.scene.as_ref().map(|scene| scene.headlines.clone()).unwrap_or_default();
        let height = viewport.height - Header::new(viewport.width.round(), headlines.len(), caption).height;
        let mut arranger = Arranger::default();
        arranger.may_grow = true;
        arranger.still.clone_from(&annotations.still);
        let layout = arranger.arrange(&mut stage, Viewport { height, ..viewport });

        let layout = layout.expect("every lab's stage has a scene");
        Self { headlines, ..Self::laid_out(&stage, &layout, annotations, caption, time_us) }
    }

    /// Draws a stage that is already laid out, without headlines. A caption adds to its height.
    #[must_use]
    pub fn laid_out(stage: &Stage, layout: &Layout, annotations: &Annotations, caption: Caption, time_us: f64) -> Self {
        let overlay = annotations.on_stage(stage, layout, Overflow::Below);
        let notes_height = overlay.bottom().map_or(0.0, |bottom| bottom * layout.scale + CROP_MARGIN / 2.0);
        let mut figures = draw::resting_under(&overlay, stage, layout);
        figures.extend(draw::motion(stage, layout, time_us, false));
        figures.extend(overlay.notes);

        let callout = match &stage.scene {
            Some(scene) if caption == Caption::Shown => scene.callout.clone(),
            _ => None,
        };
        if let Some(callout) = &callout {
            figures.extend(draw::halo_over(stage, layout, callout.target, &figures));
        }

        let custom = layout.custom.as_ref().map(|custom| format!("{} ", custom.description));
        let description = annotations.after(custom.unwrap_or_default() + &view::description::describe(stage));
        let size = Size::new(stage.size().width * layout.scale, layout.height_px().max(notes_height));
        Self { scale: layout.scale, caption, callout, ..Self::new(figures, size, description) }
    }

    /// The texts that it draws, and then its description.
    pub fn texts(&self) -> impl Iterator<Item = &str> {
        let drawn = self.figures.iter().filter_map(|figure| match figure {
            Figure::Text { text, .. } => Some(text.as_str()),
            _ => None,
        });
        drawn.chain([self.description.as_str()])
    }

    /// The first text that lies outside the part that is shown.
    #[must_use]
    pub fn clipped_text(&self) -> Option<&str> {
        let Rect { x, y, width, height } = self.area;
        let [x, y, width, height] = [x, y, width, height].map(|it| it / self.scale);
        bounds::text_outside(&self.figures, Rect::new(x, y, width, height))
    }

    /// The part of the picture that has something in it, with a margin, in pixels.
    #[must_use]
    pub fn content(&self) -> Rect {
        let Some(ink) = bounds::bounding_box(&self.figures) else { return self.area };
        let [x, y, width, height] = [ink.x, ink.y, ink.width, ink.height].map(|it| (it * self.scale).round());
        let ink = Rect::new(x, y, width, height);
        // What the picture cuts off must not show in the margin.
        if !self.area.grown(1.0).encloses(&ink) {
            return self.area;
        }

        let content = ink.grown(CROP_MARGIN);
        let width = content.width.max(CROP_WIDTH_MIN).max(HEADLINE_PITCH * self.headlines.len() as f64);
        Rect { x: (content.center().x - width / 2.0).round(), width, ..content }
    }

    /// Shows only an area such as [`Self::content`], and keeps no room for a callout that is not there.
    #[must_use]
    pub fn cropped_to(self, area: Rect) -> Self {
        let caption = if self.callout.is_some() { self.caption } else { Caption::Hidden };
        Self { area, caption, ..self }
    }

    /// Shows only the content.
    #[must_use]
    pub fn cropped(self) -> Self {
        let content = self.content();
        self.cropped_to(content)
    }

    /// Writes the picture.
    #[must_use]
    pub fn svg(&self, theme: Theme, title: &str) -> String {
        let Self { area, headlines, .. } = self;
        let header = Header::new(area.width, headlines.len(), self.caption);
        let size = Size::new(area.width, (header.height + area.height).round());
        let mut out = open_document(size, theme, title, &self.description, &[]);
        let mut group = |x: f64, y: f64, scale: f64, figures: &[Figure]| {
            let place = format!("translate({x} {y}) scale({scale:.3})");
            let round = "stroke-linecap=\"round\" stroke-linejoin=\"round\"";
            let _ = writeln!(out, "<g transform=\"{place}\" {round}>{}</g>", portable_markup(figures));
        };

        // The header goes on top, because a highlight's veil may reach beyond a cropped area. Negating 0 would print as -0.
        group(0.0 - area.x, header.height - area.y, self.scale, &self.figures);
        let pitch = header.headline_pitch;
        for (index, (headline, centered)) in headlines.iter().zip(headline_row(headlines, area.width)).enumerate() {
            let (x, width) = match self.caption {
                Caption::Shown => (area.width - pitch * (headlines.len() - index) as f64, pitch - 10.0),
                Caption::Hidden => (centered.x, centered.width),
            };
            group(x, header.headlines_top, 1.0, &draw::headline(headline, width));
        }
        if let Some(callout) = &self.callout {
            group(0.0, 0.0, 1.0, &header.caption(callout));
        }
        out + "</svg>\n"
    }
}

/// Starts a standalone picture: its title, description, colors, further CSS rules and background.
pub(crate) fn open_document(
    Size { width, height }: Size,
    theme: Theme,
    title: &str,
    description: &str,
    rules: &[&str],
) -> String {
    let name = theme.name();
    let mut out = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"netsplit-{name}\" role=\"img\" viewBox=\"0 0 {width} {height}\" \
         width=\"{width}\" height=\"{height}\" {ROOT_ATTRIBUTES}>\n<title>{}</title>\n<desc>{}</desc>\n<style>\n",
        Escaped(title),
        Escaped(description),
    );
    // The rules have a scope, and cover the light theme too, so that a picture keeps its colors inside the page.
    for (color, value) in Color::palette(theme).into_iter().chain([("none", "none".to_owned())]) {
        let [fill, stroke] = ["fill", "stroke"].map(|property| color_rule(property, color, &value));
        let _ = writeln!(out, ".netsplit-{name} {fill}.netsplit-{name} {stroke}");
    }
    for rule in rules {
        let _ = writeln!(out, ".netsplit-{name} {rule}");
    }
    let _ = writeln!(out, "</style>\n{}", background("fill-ground", width, height));
    out
}

fn color_rule(property: &str, color: &str, value: &str) -> String {
    let declarations: Vec<String> =
        paint(property, value).iter().map(|(name, value)| format!("{name}:{value}")).collect();
    format!(".{property}-{color}{{{}}}", declarations.join(";"))
}

/// Makes a picture of a stage follow the viewer's color scheme. It is for an `<img>`: its rules are not scoped, and only those in
/// use are kept.
#[must_use]
pub fn with_both_themes(picture: &str) -> String {
    let parts = picture.split_once("<style>").zip(picture.split_once("</style>"));
    let Some(((head, _), (_, body))) = parts else { return picture.to_owned() };
    format!("{head}<style>{}</style>{body}", dark_rules(body, None))
}

/// The CSS rules that make some markup dark. Without a theme, they follow the viewer's color scheme.
pub(crate) fn dark_rules(markup: &str, theme: Option<Theme>) -> String {
    let mut rules = String::new();
    for (color, value) in Color::palette(Theme::Dark) {
        for property in ["fill", "stroke"].into_iter().filter(|it| markup.contains(&format!("{it}-{color}"))) {
            rules += &color_rule(property, color, &value);
        }
    }
    match theme {
        Some(Theme::Light) => String::new(),
        Some(Theme::Dark) => rules,
        None => format!("@media (prefers-color-scheme:dark){{{rules}}}"),
    }
}

/// Text escaped for use inside an element. Characters that XML forbids are replaced.
pub struct Escaped<'a>(pub &'a str);

impl std::fmt::Display for Escaped<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        for character in self.0.chars() {
            match character {
                '&' => f.write_str("&amp;")?,
                '<' => f.write_str("&lt;")?,
                '>' => f.write_str("&gt;")?,
                '\t' | '\n' | '\r' => f.write_char(' ')?,
                '\u{0}'..='\u{1f}' | '\u{fffe}' | '\u{ffff}' => f.write_char('\u{fffd}')?,
                other => f.write_char(other)?,
            }
        }
        Ok(())
    }
}
