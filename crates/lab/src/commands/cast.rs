//! The nodes that hold each role at one moment, for the placeholders in hints and commands.

use sim::NodeId;

use crate::input::names::Names;

/// The nodes that hold each role. Each field is the placeholder of the same name.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cast {
    /// The node that triggered the hint. In the opening prompt, the node that the user has selected.
    pub who: Option<NodeId>,
    /// The node that has been in charge for longest, with its term or epoch (`{old#}`).
    pub old: Option<(NodeId, u64)>,
    /// The node that took charge most recently, with its term or epoch (`{new#}`).
    pub new: Option<(NodeId, u64)>,
    /// Of the servers that hear from no leader, the one whose timer fires first.
    pub next: Option<NodeId>,
    /// A client that reaches `old` but not `new`. It has no placeholder.
    pub old_client: Option<NodeId>,
    /// A client that reaches `new` but not `old`. It has no placeholder.
    pub new_client: Option<NodeId>,
}

impl Cast {
    /// Replaces the placeholders in a text. Returns `None` if one of their roles is vacant.
    pub(crate) fn fill(&self, text: &str, names: &Names) -> Option<String> {
        let mut filled = String::with_capacity(text.len());
        let mut rest = text;
        while let Some((before, after)) = rest.split_once('{') {
            filled.push_str(before);
            if let Some((name, after)) = after.split_once('}')
                && let Some(value) = self.placeholder(name, names)
            {
                filled.push_str(&value?);
                rest = after;
            } else {
                // Braces around anything but a placeholder stay.
                filled.push('{');
                rest = after;
            }
        }
        filled.push_str(rest);
        Some(filled)
    }

    /// The value of a placeholder: `None` if there is no such placeholder, `Some(None)` if its role is vacant.
    fn placeholder(&self, name: &str, names: &Names) -> Option<Option<String>> {
        let node = |node: NodeId| names.of(node).to_owned();
        Some(match name {
            "who" => self.who.map(node),
            "next" => self.next.map(node),
            "old" => self.old.map(|(holder, _)| node(holder)),
            "new" => self.new.map(|(holder, _)| node(holder)),
            "old#" => self.old.map(|(_, number)| number.to_string()),
            "new#" => self.new.map(|(_, number)| number.to_string()),
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_filled_in_and_other_braces_stay() {
        let names = Names::from(check::Names::servers(3));
        let cast = Cast { who: Some(NodeId(2)), new: Some((NodeId(0), 7)), ..Cast::default() };
        let fill = |text| cast.fill(text, &names);
        assert_eq!(fill("{who} votes for {new} in term {new#}").unwrap(), "n3 votes for n1 in term 7");
        assert_eq!(fill("{new} has the set {a, b}").unwrap(), "n1 has the set {a, b}");
        assert_eq!(fill("{next} is next"), None, "the role is vacant");
    }
}
