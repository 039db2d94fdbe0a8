import CommandArguments
import Cluster
import Microblog
import StarlingClient
import TupleSpace

/// An error message for the person at the terminal, and the program's exit code. The message says what went wrong,
/// where, which limit applies, and what to do.
struct CLIError: Error, CustomStringConvertible {
    var exitCode: ExitCode
    /// The message; empty if the command has already printed everything.
    var text: String

    var description: String { text }

    init(_ exitCode: ExitCode, _ text: String) {
        self.exitCode = exitCode
        self.text = text
    }

    /// Turns any error into one for the person at the terminal. The argument parser throws help and version texts as errors, too.
    init(explaining error: any Error, root: any ParsableCommand.Type) {
        switch error {
        case let error as CLIError: self = error
        case let failure as Failure: self.init(failure)
        case let problem as PostError: self.init(.wrongUsage, problem.description)
        case let problem as BlogError: self.init(problem)
        case let failure as StartFailure: self.init(failure.isRemoved ? .removed : .failed, failure.description)
        case let failure as LoadFailure:
            if let refusal = failure.refusal {
                self.init(refusal)
            } else {
                self.init(.unavailable, failure.description)
            }
        default:
            switch root.explain(error) {
            case .answer(let text): self.init(.done, text)
            case .wrongUsage(let text): self.init(.wrongUsage, text)
            case .failure(let text): self.init(.failed, text)
            }
        }
    }

    /// Prints errors to standard error. Help and version texts go to standard output, because the user asked for them.
    func report() {
        if exitCode == .done {
            Terminal.lines(text)
        } else if !text.isEmpty {
            Terminal.complain(text)
        }
    }

    private init(_ failure: Failure) {
        switch failure.code {
        case .noLeader, .busy:
            self.init(
                .unavailable,
                "the cluster is unavailable, and nothing was done: \(failure.message)\n"
                    + "Is a majority of the servers running, and is --servers right? `starling config show` says what "
                    + "is used."
            )
        case .outcomeUnknown:
            self.init(
                .unavailable,
                "the cluster did not answer in time, and the command may or may not have taken effect: \(failure.message)"
            )
        case .notAllowed, .unknownToken: self.init(.notPermitted, failure.message)
        case .malformed, .tupleTooLarge, .invalidTuple, .invalidTemplate, .invalidSpace:
            self.init(.wrongUsage, failure.message)
        default: self.init(.failed, failure.description)
        }
    }

    private init(_ problem: BlogError) {
        let exitCode: ExitCode =
            switch problem.kind {
            case .invalid, .tooMany: .wrongUsage
            case .notFound: .notFound
            case .notAllowed, .signedOut: .notPermitted
            case .conflict, .noRoom: .failed
            case .notReady, .outOfOrder: .unavailable
            }
        self.init(exitCode, problem.description)
    }
}

/// Turns any error of the body into one of wrong usage, for values that the user typed and files that they named.
/// - Parameter hint: added to the message as a line of its own.
func checkingUsage<Result>(hint: String = "", _ body: () throws -> Result) throws(CLIError) -> Result {
    do {
        return try body()
    } catch {
        throw CLIError(.wrongUsage, hint.isEmpty ? "\(error)" : "\(error)\n\(hint)")
    }
}
