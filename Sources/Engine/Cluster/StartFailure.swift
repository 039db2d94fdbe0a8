/// The reason why a server did not start, as a sentence that tells a person what to do.
public struct StartFailure: Error, Sendable, CustomStringConvertible {
    public var description: String
    /// Whether the server was removed from its cluster, and can never start again.
    public var isRemoved = false
    /// Whether the server has lost data, and has no peers that could repair it.
    public var needsBackup = false

    public init(_ description: String) { self.description = description }
}
