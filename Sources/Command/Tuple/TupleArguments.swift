import CommandArguments
import TupleJSON
import TupleSpace

/// Reads arguments that the user typed. Errors count as wrong usage.
enum TupleArguments {
    static func tuple(_ text: String) throws(CLIError) -> Tuple {
        try checkingUsage(hint: #"A tuple is a JSON array, as in '["alice","distsys","hi"]'."#) {
            try JSONText.tuple(text)
        }
    }

    static func template(_ text: String) throws(CLIError) -> Template {
        try checkingUsage(hint: #"A template is a JSON array, as in '["alice",null,{"type":"string"}]'."#) {
            try JSONText.template(text)
        }
    }

    static func id(_ text: String?, _ option: String) throws(CLIError) -> TupleID? {
        guard let text else { return nil }
        guard let value = UInt64(text), String(value) == text else {
            throw CLIError(.wrongUsage, "--\(option) must be the id of a tuple (a decimal number), not \"\(text)\"")
        }
        return TupleID(value)
    }

    static func id(_ text: String) throws(CLIError) -> TupleID {
        guard let value = UInt64(text), String(value) == text else {
            throw CLIError(.wrongUsage, "the id of a tuple must be a decimal number, not \"\(text)\"")
        }
        return TupleID(value)
    }

    /// Reads seconds, and returns milliseconds.
    static func lease(_ text: String, orForever: Bool = false) throws(CLIError) -> UInt64 {
        let limit = Double(Limits.leaseMilliseconds) / 1_000
        guard let seconds = Double(text), seconds >= 0, seconds <= limit else {
            throw CLIError(
                .wrongUsage,
                "--lease must be a number of seconds from 0 to \(Int(limit))\(orForever ? ", or forever; not" : ", not") \"\(text)\""
            )
        }
        return UInt64((seconds * 1_000).rounded(.up))
    }

    /// Reads a number of seconds, or `forever`.
    static func timeout(_ text: String) throws(CLIError) -> Timeout {
        if text == "forever" { return .forever }
        let limit = Double(Limits.timeoutMilliseconds) / 1_000
        guard let seconds = Double(text), seconds >= 0, seconds <= limit else {
            throw CLIError(
                .wrongUsage,
                "--timeout must be a number of seconds from 0 to \(Int(limit)), or forever; not \"\(text)\"")
        }
        return .milliseconds(UInt64((seconds * 1_000).rounded(.up)))
    }
}

/// The options that say how fresh a read must be.
struct ConsistencyOptions: ParsableArguments {
    enum Level: String, ExpressibleByArgument, CaseIterable {
        case linearizable, sequential, local
    }

    @Option(
        help: """
            linearizable: sees every write acknowledged before; sequential: at least as new as --position; local: the \
            server's own state.
            """)
    var consistency: Level = .linearizable

    @Option(help: ArgumentHelp("With sequential: the position that a write printed.", valueName: "index.ordinal"))
    var position: String?

    func level() throws(CLIError) -> Consistency {
        guard consistency == .sequential else {
            guard position == nil else {
                throw CLIError(.wrongUsage, "--position goes with --consistency sequential only")
            }
            return consistency == .local ? .local : .linearizable
        }
        guard let position, let parsed = Position(position) else {
            throw CLIError(
                .wrongUsage, "--consistency sequential needs --position INDEX.ORDINAL, as a write prints it")
        }
        return .sequential(parsed)
    }
}
