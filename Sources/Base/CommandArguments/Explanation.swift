/// The reason why a command line ended early, with the text for the user.
public enum Explanation: Equatable, Sendable {
    /// The user asked for this text, such as the help. It belongs on standard output.
    case answer(String)
    /// The mistake, followed by the command's usage line.
    case wrongUsage(String)
    case failure(String)
}

/// Ends a command line without a failure.
enum EarlyExit: Error {
    case text(String)
    /// A running command does not know its ancestors, so the root has to write its help.
    case help(any ParsableCommand.Type)
}
