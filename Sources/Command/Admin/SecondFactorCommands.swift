import CommandArguments
import Microblog

struct SecondFactorCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "second-factor", abstract: "Help users who are locked out, and require a second factor of staff.",
        subcommands: [SecondFactorResetCommand.self, SecondFactorStaffCommand.self])
}

struct SecondFactorResetCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reset", abstract: "Remove a user's passkeys, authenticator app and recovery codes.",
        discussion: """
              starling admin second-factor reset alice

            The password alone is enough afterwards, so make sure who is asking. The user's browsers are signed out. \
            Apps and programs stay signed in: `starling admin user password` ends those, too.
            """)

    @Argument(help: "The user name.")
    var name: AccountName
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let hadFactors = try await OperatorStore.use(connection) {
            try await $0.sessions.enrolment.reset(name, by: .operator(operatorName))
        }
        Terminal.line(hadFactors ? "\(name) can now sign in with the password alone" : "\(name) has no second factor")
    }
}

struct SecondFactorStaffCommand: AsyncParsableCommand {
    enum Rule: String, ExpressibleByArgument {
        case required, optional
    }

    static let configuration = CommandConfiguration(
        commandName: "staff", abstract: "Show or set whether moderators and admins need a second factor.",
        discussion: """
              starling admin second-factor staff required

            Staff without one can still sign in on the page, but have only a member's rights there until they add one. \
            Their existing tokens keep working.
            """)

    @Argument(help: "required or optional.")
    var rule: Rule?
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let isRequired = try await OperatorStore.use(connection) { microblog in
            let factors = microblog.sessions.secondFactors
            if let rule {
                try await factors.requireOfStaff(rule == .required, by: .operator(operatorName))
                try await OperatorStore.warnOfFirstAccount(microblog)
            }
            return try await factors.isRequiredOfStaff()
        }
        Terminal.line("a second factor is \(isRequired ? "required" : "optional") for moderators and admins")
    }
}
