//! Maelstrom's `echo` workload: a node returns the payload that it gets.

use super::Schema;
use crate::{Analysis, Generator, Mix, Op, Outcome, Request, quote};

pub(super) fn request(generator: &mut Generator, mix: &Mix) -> Request {
    Request::with("echo", "echo", format!("Please echo {}", generator.unique_value(mix)))
}

pub(super) const SCHEMA: Schema = Schema::any("echo");

/// Checks that every completed `echo` returned its argument.
pub(super) fn check(history: &[Op], analysis: &mut Analysis) {
    for op in history {
        let Some(end) = &op.end else { continue };
        if op.outcome != Outcome::Ok {
            let error = op.error.as_deref().unwrap_or("no result");
            analysis.report("missing-echo", end.line, || format!("{} got {error}", op.name()));
        } else if end.value != op.call.value {
            analysis.report("wrong-echo", end.line, || {
                format!("{} sent {}, but got back {}", op.name(), quote(&op.call.value), quote(&end.value))
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::Checker;
    use crate::testing::judge;

    #[test]
    fn an_echo_comes_back_with_its_type() {
        assert_eq!(judge("0 done echo 1; 0 invoke echo 2", Checker::Echo).valid(), Some(true));
        assert_eq!(judge(r#"0 invoke echo 1; 0 ok echo "1""#, Checker::Echo).kinds(), ["wrong-echo"]);
        assert_eq!(judge("0 invoke echo 1; 0 info echo 1", Checker::Echo).kinds(), ["missing-echo"]);
    }
}
