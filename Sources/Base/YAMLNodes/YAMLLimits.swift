/// The limits of a YAML document. An alias counts like a copy of its value, because a few hundred bytes of aliases can
/// stand for billions of values.
public enum YAMLLimits {
    /// Sequences and mappings within each other. libyaml has no such limit, and its time grows with the square of the depth.
    public static let depth = 64
    /// Scalars, sequences and mappings, including keys.
    public static let nodes = 100_000
    /// The UTF-8 bytes of all scalars and tags.
    public static let textBytes = 4 << 20
    /// libyaml compares each `%TAG` directive with all earlier ones.
    public static let tagDirectives = 100
}
