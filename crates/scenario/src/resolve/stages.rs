//! Lines such as `begin`, `prepare` and `Payments votes no` tell of one operation. The first requests it, and the others
//! wait for its stages.

use crate::problem::Problem;
use crate::story::action::Action;
use crate::story::request::Request;
use crate::story::{Statement, StoryLine};

/// Turns the later lines of each operation into waits, and returns warnings with their lines.
pub fn merge(lines: &mut [StoryLine]) -> Vec<(u32, Problem)> {
    let (mut last_op, mut warnings) = (None, Vec::new());
    for index in 0..lines.len() {
        let Some(request) = request_of(&lines[index]).cloned() else { continue };
        let is_stage = last_op.replace(request.phrase.op) == Some(request.phrase.op) && request.phrase.is_outcome;
        if is_stage && let Some(midpoint) = request.midpoint.clone() {
            lines[index].statement = Statement::Act(Action::WaitFor(midpoint));
            continue;
        }

        let later = lines[index + 1..].iter().filter_map(|line| Some((line.number, request_of(line)?)));
        let mut stages = later.take_while(|(_, it)| it.phrase.is_outcome && it.phrase.op == request.phrase.op);
        let Some((line, deciding)) = stages.find(|(_, it)| it.phrase.defaults != request.phrase.defaults) else {
            continue;
        };
        if request.arguments.iter().all(Option::is_none) {
            // The first line has left its arguments open, so those that bring this stage about can fill them.
            let filled = Request { subject: None, is_subject_argument: false, ..deciding.clone() };
            lines[index].statement = Statement::Act(Action::Request(Box::new(filled)));

            let mut between = lines[index + 1..].iter().take_while(|it| it.number < line);
            if between.any(|it| {
                matches!(it.statement, Statement::Expect(_) | Statement::Act(Action::Wait(_) | Action::Settle))
            }) {
                let text = format!(
                    "this is about the request of line {}; for another one, repeat that line above",
                    lines[index].number
                );
                warnings.push((line, Problem::new(text)));
            }
        } else {
            let advice = format!(
                "this line only waits, because line {} gives the arguments; leave them out there",
                lines[index].number
            );
            warnings.push((line, Problem::new(advice)));
        }
    }
    warnings
}

fn request_of(line: &StoryLine) -> Option<&Request> {
    line.action()?.request()
}
