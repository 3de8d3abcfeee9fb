//! Draws a figure as an animated SVG.

use figures::animation::{self, Animation, Options, Source, Storyboard};
use figures::still::Still;
use lab::InputError;
use tours::figure::FigureSpec;
use tours::{Plan, Tour};
use view::Theme;

use super::Request;

/// Draws the figure, whose still and start are known. Returns `None` if only the live figure can show it.
pub fn draw(
    request: &Request,
    tour: Option<&Tour>,
    still: &Still,
    start_us: u64,
) -> Result<Option<Animation>, InputError> {
    let Request { fields, options, .. } = request;
    let Some(storyboard) = storyboard(request, tour, still, start_us)? else { return Ok(None) };

    let theme = options.theme.map(|name| if name == "dark" { Theme::Dark } else { Theme::Light });
    let options = Options { theme, width: fields["width"].as_u64(), height: None, view: options.picture };
    let text = fields["source"].as_str().unwrap_or_default();
    let source = if fields["is_own_source"] == true {
        Source::Own(text)
    } else {
        Source::Fence { text, picture_name: fields["picture_name"].as_str() }
    };
    animation::draw(&storyboard, source, options).map(Some)
}

fn storyboard(
    Request { fields, options, .. }: &Request,
    tour: Option<&Tour>,
    still: &Still,
    start_us: u64,
) -> Result<Option<Storyboard>, InputError> {
    let step = fields["step"].as_u64();
    let has_guide = fields["guide"] == true;
    if let Some(tour) = tour
        && let Some(scenario) = &tour.scenario
        && has_guide
    {
        return Storyboard::of_steps(tour, &scenario.plan, step).map(Some);
    }
    if has_guide || options.lenses.iter().flatten().next().is_some() {
        return Ok(None);
    }

    let spec = FigureSpec::from_json(fields);
    let mut end_us = spec.until_us.or(spec.repeat.map(|range| range.to_us));
    let mut speed = options.speed;
    if let Some((tour, number)) = tour.zip(step) {
        let index = number as usize - 1;
        let plan = Plan::of(tour).map_err(|error| InputError::new("tour", error.to_string()))?;
        end_us = end_us.or(Some(plan.stops[index].end_us));
        speed = speed.or(tour.steps[index].speed);
    }
    end_us.map(|end_us| Storyboard::of_range(still.clone(), start_us..end_us, speed)).transpose()
}
