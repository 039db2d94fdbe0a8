import CommandArguments
import Localization
import Microblog
import TupleJSON
import TupleSpace

struct UserPendingCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pending", abstract: "List the sign-ups that wait for approval.",
        discussion: "  starling admin user pending")

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let (applicants, clock) = try await OperatorStore.use(connection) {
            (try await $0.accounts.applicants(), $0.clock)
        }
        func time(_ applicant: Applicant) -> String { PostText.text(clock.time(of: applicant.id)) }
        FileReaders.takeFromOthers()
        guard !json else {
            let items: [JSON] = applicants.map {
                ["name": .name($0.name), "time": .string(time($0)), "reason": .string($0.reason)]
            }
            return Terminal.json(["pending": .array(items)])
        }
        var table = Table(("NAME", .left), ("TIME", .left), ("REASON", .left))
        for applicant in applicants { table.add(applicant.name.text, time(applicant), applicant.reason) }
        table.lines.forEach { Terminal.line($0) }
    }
}

struct UserApproveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "approve", abstract: "Approve sign-ups, which creates their accounts.",
        discussion: "  starling admin user approve dora")

    @OptionGroup var change: AccountChange

    func run() async throws {
        try await change.onEach { microblog, name in
            let account = try await microblog.accounts.approve(microblog.applicant(name), by: .operator(operatorName))
            account.show(json: change.json, "\(account.name) has an account now")
        }
    }
}

struct UserRejectCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reject", abstract: "Reject sign-ups, which frees their names.",
        discussion: "  starling admin user reject mallory")

    @OptionGroup var change: AccountChange

    func run() async throws {
        try await change.onEach { microblog, name in
            try await microblog.accounts.reject(microblog.applicant(name), by: .operator(operatorName))
            if change.json { return Terminal.json(["name": .name(name), "rejected": true]) }
            Terminal.line("the sign-up of \(name) is rejected")
        }
    }
}

extension Microblog {
    fileprivate func applicant(_ name: AccountName) async throws -> Applicant {
        guard let applicant = try await accounts.applicants().first(where: { $0.name.key == name.key }) else {
            throw BlogError(
                .notFound, "No sign-up with this name is waiting. `starling admin user pending` lists them.")
        }
        return applicant
    }
}
