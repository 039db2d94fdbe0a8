import CommandArguments
import Federation
import Glibc
import InputFiles
import Localization
import Microblog
import TupleJSON

/// The options that all commands for one instance share.
struct RuleOptions: ParsableArguments {
    @Argument(help: "The instance, such as b.example, or a remote account, such as bea@b.example.")
    var host: String
    @Option(help: ArgumentHelp("The reason, for other admins.", valueName: "text")) var comment: String?
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.") var json = false

    /// Changes the rule and keeps what nobody mentioned.
    func change(_ kind: HostRule.Kind, pictures: OnOrOff? = nil, reports: OnOrOff? = nil) async throws {
        var change = RuleChange(kind, comment: comment)
        change.refusesPictures = pictures.map { $0 == .off }
        change.refusesReports = reports.map { $0 == .off }
        let rule = try await OperatorStore.use(connection) { [change] microblog in
            try await microblog.federationAdmin.change(host, change, by: .operator(operatorName)).rule
        }
        if json { Terminal.json(rule.json) } else { Terminal.line(rule.line) }
    }
}

extension HostRule {
    fileprivate var json: JSON {
        [
            "host": .string(host), "rule": .string(kind.rawValue), "pictures": .bool(!refusesPictures),
            "reports": .bool(!refusesReports), "comment": .string(comment),
        ]
    }

    fileprivate var line: String {
        let words = [kind.rawValue, refusesPictures ? "no pictures" : nil, refusesReports ? "no reports" : nil]
        return "\(host): \(words.compactMap { $0 }.joined(separator: ", "))" + (comment.isEmpty ? "" : " (\(comment))")
    }
}

struct FederationBlockCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "block", abstract: "Block an instance with its subdomains, or one remote account.",
        discussion: """
              starling admin federation block spam.example --comment 'sends advertising'
              starling admin federation block bea@b.example

            Nothing is exchanged in either direction, and the local copies of its users' posts are deleted.
            """)

    @OptionGroup var rule: RuleOptions

    func run() async throws { try await rule.change(.block) }
}

struct FederationLimitCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "limit", abstract: "Show the posts of an instance only to their authors' followers.",
        discussion: """
              starling admin federation limit b.example
              starling admin federation limit b.example --pictures off --reports off

            Its users can notify only their followers.
            """)

    @OptionGroup var rule: RuleOptions
    @Option(help: ArgumentHelp("on or off: show pictures from this instance.", valueName: "choice")) var pictures:
        OnOrOff?
    @Option(help: ArgumentHelp("on or off: accept reports from this instance.", valueName: "choice")) var reports:
        OnOrOff?

    func run() async throws { try await rule.change(.limit, pictures: pictures, reports: reports) }
}

struct FederationAllowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "allow", abstract: "Add an instance to the allow list.",
        discussion: """
              starling admin federation allow b.example
              starling admin federation allow b.example --pictures off     but show no pictures from there

            This also ends a block. Other instances are refused only if the setting --only-allowed is on.
            """)

    @OptionGroup var rule: RuleOptions
    @Option(help: ArgumentHelp("on or off: show pictures from this instance.", valueName: "choice")) var pictures:
        OnOrOff?
    @Option(help: ArgumentHelp("on or off: accept reports from this instance.", valueName: "choice")) var reports:
        OnOrOff?

    func run() async throws { try await rule.change(.allow, pictures: pictures, reports: reports) }
}

struct FederationUnblockCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unblock", abstract: "Remove any rule for an instance or a remote account.",
        discussion: "  starling admin federation unblock spam.example")

    @Argument(help: "The instance, such as b.example, or a remote account, such as bea@b.example.")
    var host: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await OperatorStore.use(connection) {
            try await $0.federationAdmin.removeRule(for: host, byOperator: operatorName)
        }
        Terminal.line("\(host): no rule")
    }
}

// MARK: - Lists

struct FederationRulesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rules", abstract: "List, import and export the rules for remote instances.",
        discussion: """
              starling admin federation rules                      all of them
              starling admin federation rules list spam            those with this word
              starling admin federation rules import blocklist.csv
              starling admin federation rules export > blocklist.csv
            """,
        subcommands: [RulesListCommand.self, RulesImportCommand.self, RulesExportCommand.self],
        defaultSubcommand: RulesListCommand.self)
}

struct RulesListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the rules in alphabetical order.",
        discussion: "  starling admin federation rules list spam")

    @Argument(help: "A part of the instance's name or of the comment.") var text: String?
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.") var json = false

    func run() async throws {
        let all = try await OperatorStore.use(connection) { try await $0.federationAdmin.storedRules() }.map(\.rule)
        let text = text?.lowercased() ?? ""
        let rules = all.filter {
            text.isEmpty || $0.host.contains(text) || $0.comment.lowercased().contains(text)
        }
        if json { return Terminal.json(["rules": .array(rules.map(\.json))]) }
        rules.forEach { Terminal.line($0.line) }
    }
}

struct RulesExportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Print the rules as a list that Mastodon can import.",
        discussion: """
              starling admin federation rules export > blocklist.csv
              starling admin federation rules export --allowed > allowed.csv

            Rules for single accounts are not in the list, because Mastodon has none.
            """)

    @Flag(help: "Print the list of allowed instances.") var allowed = false
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let rules = try await OperatorStore.use(connection) { try await $0.federationAdmin.storedRules() }.map(\.rule)
        let text = Blocklist.text(rules, isForAllowed: allowed)
        for line in text.dropLast().split(separator: "\n") { Terminal.line(String(line)) }
    }
}

struct RulesImportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Apply a list of rules that a Mastodon instance exported, or a shared blocklist.",
        discussion: """
              starling admin federation rules import blocklist.csv
              starling admin federation rules import --usual allow friends.txt
              curl -s https://lists.example/blocklist.csv | starling admin federation rules import --yes -

            It shows what will change, and asks for confirmation. Rules that are stricter than those in the list stay. \
            A list may also have just one domain in each line.
            """)

    enum Usual: String, ExpressibleByArgument, CaseIterable { case block, limit, allow }

    @Argument(help: "The file, or - for standard input.") var file: String
    @Option(
        help: ArgumentHelp("The rule for instances without one in the list: block, limit or allow.", valueName: "rule"))
    var usual = Usual.block
    @Flag(help: "Also replace rules that are stricter than those in the list.") var weaker = false
    @Flag(help: "Do not ask for confirmation.") var yes = false
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let path = file == "-" ? InputFile.standardInput : UserDirectories.expanded(file)
        let text = try InputFile.text(path, .blocklist)
        try await OperatorStore.use(connection) { microblog in
            let found = try await microblog.federationAdmin.prepareImport(
                text, default: HostRule.Kind(rawValue: usual.rawValue) ?? .block, isWeakening: weaker,
                by: .operator(operatorName))
            show(found)
            guard let id = found.id else { return Terminal.say("Nothing changes.") }
            try confirm()
            try await microblog.federationAdmin.applyImport(id, by: .operator(operatorName))
            Terminal.say("The rules are in force.")
        }
    }

    private func show(_ found: RuleImport) {
        func line(_ label: String, _ count: Int, _ examples: [String] = []) {
            guard count > 0 else { return }
            let names = examples.joined(separator: ", ") + (count > examples.count && !examples.isEmpty ? ", …" : "")
            Terminal.line("\(label): \(count)" + (names.isEmpty ? "" : " (\(names))"))
        }
        line("new", found.new.count, found.new.examples)
        line("stricter than now", found.stricter.count, found.stricter.examples)
        line(weaker ? "weaker than now" : "stays stricter", found.weaker.count, found.weaker.examples)
        line("unchanged", found.unchanged)
        for (name, follows) in found.people { Terminal.line("\(name) loses followers or followed people: \(follows)") }
        for reason in found.leftOut.reasons { line("left out: \(reason.text)", reason.count, reason.examples) }
    }

    private func confirm() throws(CLIError) {
        if yes { return }
        guard file != "-", isatty(STDIN_FILENO) == 1 else {
            throw CLIError(.wrongUsage, "nothing was changed: give --yes to apply this list")
        }
        Terminal.text("Apply this? Type yes: ")
        guard readLine() == "yes" else { throw CLIError(.failed, "nothing was changed") }
    }
}
