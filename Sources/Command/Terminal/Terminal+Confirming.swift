import Foundation

extension Terminal {
    /// Asks before a change, for commands that have `--yes`.
    /// - Parameter action: completes "give --yes to …".
    static func confirm(_ action: String) throws(CLIError) {
        guard isatty(STDIN_FILENO) == 1 else {
            throw CLIError(.wrongUsage, "nothing was changed: give --yes to \(action)")
        }
        text("Type yes to \(action): ")
        guard readLine() == "yes" else { throw CLIError(.failed, "nothing was changed") }
    }
}
