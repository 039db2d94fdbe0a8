import CommandArguments
import Microblog
import PluralNouns
import TupleJSON
import TupleSpace

/// The arguments of commands that change one or several accounts.
struct AccountChange: ParsableArguments {
    @Argument(help: ArgumentHelp("The user names.", valueName: "name"))
    var names: [AccountName]
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON: a line for each account.")
    var json = false

    /// Changes each account, and prints the outcome.
    func report(
        _ outcome: String, of change: (Microblog, AccountName) async throws -> (account: Account, ended: Revocation)
    ) async throws {
        try await onEach { microblog, name in
            let (account, ended) = try await change(microblog, name)
            account.show(json: json, "\(account.name) \(outcome)" + (ended.isNothing ? "" : "; ended: \(ended)"), ended)
        }
    }

    /// Goes on with the others if one account cannot be changed.
    func onEach(_ body: (Microblog, AccountName) async throws -> Void) async throws {
        try await OperatorStore.use(connection) { microblog in
            var failures = 0
            for name in names {
                do {
                    try await body(microblog, name)
                } catch let problem as BlogError where names.count > 1 {
                    failures += 1
                    Terminal.complain("\(name): \(problem)")
                }
            }
            guard failures == 0 else {
                throw CLIError(
                    .failed,
                    "\(failures) of \(names.count, "account") \(Plural.form(for: failures, "was", "were")) not changed")
            }
        }
    }
}

extension Account {
    /// - Parameter ended: the number of sessions and tokens that the change has ended, or nil if it ends none.
    func show(json: Bool, _ sentence: String, _ ended: Revocation? = nil) {
        guard json else { return Terminal.line(sentence) }
        let members: [JSON.Member] = [
            .init("id", .string(id.description)), .init("name", .name(name)), .init("role", .string(role.rawValue)),
            .init("standing", .string(standing.rawValue)),
        ]
        let counts = ended.map {
            JSON.Member(
                "ended",
                ["sessions": .int(Int64($0.sessions)), "tokens": .int(Int64($0.tokens))])
        }
        Terminal.line(JSON.object(members + [counts].compactMap { $0 }).text)
    }
}
