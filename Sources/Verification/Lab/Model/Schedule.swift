/// The actions of people, and failures of machines. All designs get the same schedule.
///
/// The acts of one moment begin together. The next moment begins when nothing more happens.
typealias Schedule = [[Act]]

enum Act: Sendable, Equatable {
    /// Writes a message. All messages of a schedule are different, so a second copy is a duplicate.
    case write(String, by: User)
    /// Takes the oldest message, or waits until there is one.
    case take(by: User)
    case stop(Machine)
    case start(Machine)
    /// Stops and starts a machine. It loses its memory, and all messages that were on their way to it.
    case restart(Machine)
}

enum User: Int, Sendable, CaseIterable, CustomStringConvertible {
    case alice, bob, carol

    var description: String {
        switch self {
        case .alice: "Alice"
        case .bob: "Bob"
        case .carol: "Carol"
        }
    }
}

enum Machine: Sendable, Equatable {
    case naming, recovery
    /// The machine with this user's tuplespace.
    case home(User)
}
