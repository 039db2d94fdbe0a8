import TupleSpace

/// A client's command that this server has not accepted yet, without its operation.
struct CommandArrival: Sendable {
    let token: RequestToken
    let header: CommandHeader
    /// Whether a refusal can be sent at once. Otherwise this server may lack entries that would allow the command.
    var isCurrent = false

    var asCurrent: Self { Self(token: token, header: header, isCurrent: true) }
}
