//! The effect of a fault on one client. It knows nothing about any lab.

use lab::runtime::probe::Requests;
use serde_json::{Value, json};
use view::lens::ring::grouped;

use super::steady::Share;

/// The effect of a fault on one client. A request belongs to the period in which it began.
#[derive(Clone, Debug, Default)]
pub struct Impact {
    /// The client's name.
    pub client: String,
    /// Whether the user has given it any objective.
    pub has_objective: bool,
    /// Its requests that met the fault until their deadline.
    pub during: Requests,
    /// Those in the last third of that time.
    pub at_end: Requests,
    /// Its later requests, until it met its objectives again.
    pub afterward: Requests,
    /// Whether it missed an objective while the fault was held.
    pub is_harmed_in_hold: bool,
    /// Its number of users, if each waits for an answer.
    pub users: Option<u64>,
    /// Those who never got one.
    pub stuck_users: u64,
}

impl Impact {
    /// The harm in a few words, if there is any: "Buyers: 100 % fail".
    #[must_use]
    pub fn describe(&self) -> Option<String> {
        let Requests { sent, failed, slow, degraded } = self.during;
        // Beside an outage, a few slow or degraded answers are no news.
        let is_news = |number: u64| 2 * failed < sent || 10 * number >= sent;

        let mut parts = Vec::new();
        parts.extend(self.share_words("fail", |requests| requests.failed));
        parts.extend(self.share_words("too slow", |requests| requests.slow).filter(|_| is_news(slow)));

        let later = self.afterward;
        let later = [("fail", later.failed), ("too slow", later.slow)]
            .map(|(what, bad)| (what, Share { bad, all: later.sent }));
        if let Some((what, share)) = later.into_iter().find(|(_, share)| share.bad > 0)
            && (parts.is_empty() || 10 * (failed + slow) < sent && 2 * share.bad > share.all)
        {
            let when =
                if parts.is_empty() && self.is_harmed_in_hold { "from just before the repair" } else { "afterward" };
            parts.push(format!("{} {what} {when}", percent(share)));
        }

        if is_news(degraded) && 100 * degraded >= sent {
            parts.extend(self.share_words("degraded", |requests| requests.degraded));
        }
        if let Some(users) = self.users.filter(|_| self.stuck_users > 0) {
            parts.push(format!("{} of {} users stuck", grouped(self.stuck_users as usize), grouped(users as usize)));
        }
        (!parts.is_empty()).then(|| format!("{}: {}", self.client, parts.join(", ")))
    }

    /// Gives the share over the whole hold, and the one at its end if that differs.
    fn share_words(&self, what: &str, bad: fn(&Requests) -> u64) -> Option<String> {
        let [during, at_end] = [&self.during, &self.at_end].map(|it| Share { bad: bad(it), all: it.sent });
        let is_over = at_end.all > 0 && at_end.bad == 0 && during.bad * at_end.all >= 3 * during.all;
        if during.bad == 0 {
            None
        } else if is_over || during.differs_from(at_end) {
            Some(format!("{} {what} ({} at the end)", percent(during), percent(at_end)))
        } else {
            Some(format!("{} {what}", percent(during)))
        }
    }

    pub(super) fn to_json(&self) -> Value {
        let period =
            |it: Requests| json!({"sent": it.sent, "failed": it.failed, "slow": it.slow, "degraded": it.degraded});
        json!({
            "name": self.client, "has_objective": self.has_objective, "stuck_users": self.stuck_users,
            "during": period(self.during), "at_end": period(self.at_end), "afterward": period(self.afterward),
        })
    }
}

/// Formats a share. Only none is 0 %, and only all is 100 %.
fn percent(share: Share) -> String {
    match share.ppm() {
        _ if share.bad == 0 => "0 %".to_owned(),
        ..1_000 => "under 0.1 %".to_owned(),
        ppm @ ..9_500 => format!("0.{} %", (ppm + 500) / 1_000),
        ppm if share.bad < share.all => format!("{} %", ((ppm + 5_000) / 10_000).min(99)),
        _ => "100 %".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rounding_never_claims_none_or_all() {
        let words = [0, 1, 42, 96, 5_000, 9_999, 10_000].map(|bad| percent(Share { bad, all: 10_000 }));
        assert_eq!(words, ["0 %", "under 0.1 %", "0.4 %", "1 %", "50 %", "99 %", "100 %"]);
    }
}
