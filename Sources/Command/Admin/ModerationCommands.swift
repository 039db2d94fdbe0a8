import AccountArchives
import CommandArguments
import Microblog
import PluralNouns
import TupleJSON
import TupleSpace

/// The options that tell a person why the staff acted.
struct ExplanationOptions: ParsableArguments {
    @Option(help: ArgumentHelp("The message to the person.", valueName: "text"))
    var reason = ""
    @Option(help: ArgumentHelp("A rule that they broke, as `starling admin site` numbers it.", valueName: "number"))
    var rule: [Int] = []

    static var daysHelp: ArgumentHelp {
        ArgumentHelp("End it after so many days, 1 to \(BlogLimits.decisionDays).", valueName: "days")
    }

    func measure(_ kind: Decision.Kind, days: Int? = nil) -> Measure {
        Measure(kind, text: reason, rules: rule, days: days)
    }
}

extension AccountChange {
    func decide(_ measure: Measure, _ outcome: String) async throws {
        let span = measure.days.map { " for \($0, "day")" } ?? ""
        try await onEach { microblog, name in
            let (account, ended) = try await microblog.decisions.decide(
                measure, about: name, by: .operator(operatorName))
            account.show(
                json: json, "\(account.name) \(outcome)\(span)" + (ended.isNothing ? "" : "; ended: \(ended)"), ended)
        }
    }
}

struct UserWarnCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "warn", abstract: "Send users a warning.",
        discussion: "  starling admin user warn bob --rule 1 --reason 'Please stay polite.'")

    @OptionGroup var change: AccountChange
    @OptionGroup var explanation: ExplanationOptions

    func run() async throws { try await change.decide(explanation.measure(.warning), "has been warned") }
}

struct UserLimitCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "limit", abstract: "Limit accounts: only their followers get their posts.",
        discussion: """
              starling admin user limit bob --days 3 --reason 'Too many adverts.'

            For remote accounts, use `starling admin federation limit`.
            """)

    @OptionGroup var change: AccountChange
    @OptionGroup var explanation: ExplanationOptions
    @Option(help: ExplanationOptions.daysHelp)
    var days: Int?

    func run() async throws { try await change.decide(explanation.measure(.limit, days: days), "is limited") }
}

struct UserUnlimitCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unlimit", abstract: "Lift the limit of accounts.", discussion: "  starling admin user unlimit bob"
    )

    @OptionGroup var change: AccountChange

    func run() async throws {
        try await change.onEach { microblog, name in
            let wasLimited = try await microblog.decisions.lift(.limit, of: name, by: .operator(operatorName)) != nil
            if change.json { return Terminal.json(["name": .name(name), "lifted": .bool(wasLimited)]) }
            Terminal.line(wasLimited ? "\(name) is no longer limited" : "\(name) was not limited")
        }
    }
}

struct UserNoteCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "note", abstract: "Write a note about a user, which only moderators read.",
        discussion: "  starling admin user note bob 'Apologized by phone.'")

    @Argument(help: "The user name.")
    var name: AccountName
    @Argument(help: "The note.")
    var text: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await OperatorStore.use(connection) {
            try await $0.decisions.addNote(text, about: name, by: .operator(operatorName))
        }
        Terminal.line("the note is saved")
    }
}

struct UserHistoryCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "history", abstract: "Show the moderators' decisions and notes about a user.",
        discussion: "  starling admin user history bob")

    @Argument(help: "The user name.")
    var name: AccountName
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let staff = Administrator.operator(operatorName)
        let (decisions, notes, clock) = try await OperatorStore.use(connection) {
            (
                try await $0.decisions.decisions(about: name, for: staff),
                try await $0.decisions.notes(about: name, for: staff), $0.clock
            )
        }
        FileReaders.takeFromOthers()
        guard !json else {
            return Terminal.json([
                "decisions": .array(decisions.map(\.json)),
                "notes": .array(notes.map { ["by": .name($0.author), "text": .string($0.text)] }),
            ])
        }
        var table = Table(("TIME", .left), ("WHAT", .left), ("WHO", .left), ("END", .left), ("TEXT", .left))
        let decided = decisions.map { decision in
            let end = (decision.ended ?? decision.until).map { PostText.text($0) } ?? ""
            return (
                id: decision.id, what: decision.kind.rawValue, who: decision.moderator, end: end,
                text: decision.explanation
            )
        }
        let noted = notes.map { (id: $0.id, what: "note", who: $0.author, end: "", text: $0.text) }
        for row in (decided + noted).sorted(by: { $0.id > $1.id }) {
            table.add(PostText.text(clock.time(of: row.id)), row.what, row.who.text, row.end, row.text)
        }
        table.lines.forEach { Terminal.line($0) }
    }
}

extension Decision {
    fileprivate var explanation: String {
        ([text] + rules.map { "Rule: \($0.text)" }).filter { !$0.isEmpty }.joined(separator: " ")
    }
}

// MARK: - Appeals

struct AppealCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "appeal", abstract: "List and answer appeals against moderators' decisions.",
        subcommands: [AppealListCommand.self, AppealApproveCommand.self, AppealRejectCommand.self])
}

struct AppealListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the open appeals.", discussion: "  starling admin appeal list")

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let appeals = try await OperatorStore.use(connection) {
            try await $0.decisions.openAppeals(for: .operator(operatorName))
        }
        FileReaders.takeFromOthers()
        guard !json else { return Terminal.json(["appeals": .array(appeals.map(\.json))]) }
        var table = Table(("ID", .left), ("USER", .left), ("AGAINST", .left), ("REASON", .left), ("APPEAL", .left))
        for decision in appeals {
            table.add(
                decision.id.description, decision.name.text, decision.kind.rawValue, decision.explanation,
                decision.appeal?.text ?? "")
        }
        table.lines.forEach { Terminal.line($0) }
    }
}

struct AppealAnswer: ParsableArguments {
    @Argument(help: "The id, as `list` shows it.")
    var id: UInt64
    @Option(help: ArgumentHelp("The message to the person.", valueName: "text"))
    var reason = ""
    @OptionGroup var connection: ConnectionOptions

    func send(isApproved: Bool) async throws {
        let isReplaced = try await OperatorStore.use(connection) {
            try await $0.decisions.answer(
                appealOf: TupleID(id), isApproved: isApproved, text: reason, by: .operator(operatorName))
        }
        Terminal.line("the appeal is \(isApproved ? "approved" : "rejected")")
        if isReplaced { Terminal.line("a later decision is still in force") }
    }
}

struct AppealApproveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "approve", abstract: "Approve an appeal, which ends the decision.",
        discussion: "  starling admin appeal approve 117859402318643200")

    @OptionGroup var answer: AppealAnswer

    func run() async throws { try await answer.send(isApproved: true) }
}

struct AppealRejectCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reject", abstract: "Reject an appeal.",
        discussion: "  starling admin appeal reject 117859402318643200 --reason 'It was the third time.'")

    @OptionGroup var answer: AppealAnswer

    func run() async throws { try await answer.send(isApproved: false) }
}
