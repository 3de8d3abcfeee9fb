//! One node's state, as lines of text that can be nested and folded.

/// A node's state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Inspector {
    /// The node's name.
    pub node: String,
    /// The groups of fields, in display order.
    pub groups: Vec<Group>,
}

/// Fields that belong together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    /// The heading.
    pub title: &'static str,
    /// The fields.
    pub fields: Vec<Field>,
}

/// One field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Field {
    /// The display name.
    pub name: String,
    /// The value in one line. For a field with parts, this is the number of parts.
    pub value: String,
    /// Whether the last step changed the field or any of its parts.
    pub changed: bool,
    /// The parts of a value that needs more than one line.
    pub parts: Vec<Part>,
}

/// A part of a field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// The name or index.
    pub name: String,
    /// The value in one line.
    pub value: String,
    /// Whether the last step changed this part.
    pub changed: bool,
}
