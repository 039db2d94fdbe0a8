/// Collects the errors of several checks, so that people learn all of them at once.
struct Mistakes {
    private(set) var all: [CLIError] = []

    /// Two checks may find the same mistake, such as two settings that contradict each other. It counts once.
    mutating func add(_ errors: [CLIError]) {
        for error in errors where !all.contains(where: { $0.text == error.text }) { all.append(error) }
    }

    mutating func add(_ error: any Error) { add([CLIError(explaining: error, root: StarlingCommand.self)]) }

    /// - Returns: nil if the check throws.
    @discardableResult
    mutating func attempt<Result>(_ check: () throws -> Result?) -> Result? {
        do {
            return try check()
        } catch {
            add(error)
            return nil
        }
    }

    /// One error with all mistakes, in the order of the lines that they name.
    var error: CLIError {
        func line(_ text: String) -> Int { text.firstMatch(of: #/, line (\d+)/#).flatMap { Int($0.1) } ?? .max }
        return CLIError(.wrongUsage, all.map(\.text).sorted { line($0) < line($1) }.joined(separator: "\n"))
    }

    func requireNone() throws(CLIError) {
        guard all.isEmpty else { throw error }
    }
}
