//! The [`bug!`](crate::bug) macro, through which a protocol tests its bug flags.

/// Tests whether a bug is enabled, by reading a field of the configuration's `bugs`, which derives
/// [`Flags`](macro@crate::Flags).
///
/// The first argument is the handler's [`Fx`](crate::Fx), which must be named `fx`, or the configuration itself. The
/// macro is a plain field access, so it also works in a `const fn`.
///
/// ```
/// # extern crate netsplit_sim as sim;
/// # struct Bugs { minority_quorum: bool }
/// # struct Config { acceptors: usize, bugs: Bugs }
/// use sim::bug;
///
/// const fn quorum(config: &Config) -> usize {
///     if bug!(config, minority_quorum) {
///         return config.acceptors / 2;
///     }
///     config.acceptors / 2 + 1
/// }
///
/// assert_eq!(quorum(&Config { acceptors: 5, bugs: Bugs { minority_quorum: false } }), 3);
/// assert_eq!(quorum(&Config { acceptors: 5, bugs: Bugs { minority_quorum: true } }), 2);
/// ```
///
/// The Code lens shows the correct algorithm by taking each `bug!` as `false` and hiding the resulting dead code. So
/// use the macro only as the condition of an `if` or of a match guard, or as an operand of `&&` or `||` beside a real
/// condition. Do not store its result in a variable or pass it to a function. An `if` statement of its own reads best.
#[macro_export]
macro_rules! bug {
    // The name is passed twice: once to compare it with `fx`, and once to refer to the caller's variable.
    (@named fx $fx:ident, $flag:ident) => {
        $fx.config().bugs.$flag
    };
    (@named $name:ident $config:ident, $flag:ident) => {
        $config.bugs.$flag
    };
    ($source:ident, $flag:ident) => {
        $crate::bug!(@named $source $source, $flag)
    };
    ($config:expr, $flag:ident) => {
        $config.bugs.$flag
    };
}
