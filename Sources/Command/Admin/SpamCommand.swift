import Localization
import TupleSpace
import WebBasics
import CommandArguments
import InputFiles
import Microblog
import TupleJSON

struct SpamCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "spam", abstract: "Refuse spam, find its senders, and review held accounts.",
        discussion: """
              starling admin spam rules --word 'free coins' --link spam.example --mentions 5
              starling admin spam find 'free coins' --then suspend
              starling admin spam find --state held
              starling admin spam release bea@b.example
            """,
        subcommands: [SpamRulesCommand.self, SpamRefusedCommand.self, SpamFindCommand.self, SpamReleaseCommand.self])

    static func report(_ outcome: SpamService.Outcome) throws(CLIError) {
        Terminal.say("Accounts changed: \(outcome.done)")
        for (item, problem) in outcome.failures { Terminal.complain("\(item): \(problem)") }
        guard outcome.failures.isEmpty else {
            throw CLIError(.failed, "accounts not changed: \(outcome.failures.count)")
        }
    }
}

extension SpamRules.Hold: ExpressibleByArgument {}
extension SpamWave.State: ExpressibleByArgument {}
extension SpamService.Action: ExpressibleByArgument {}

struct SpamRulesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rules", abstract: "Show or change the rules against spam.",
        discussion: """
              starling admin spam rules --word 'free coins' --link spam.example
              starling admin spam rules --mentions 5 --hold young
              starling admin spam rules --remove 'free coins'
              starling admin spam rules --words-from words.txt --dry-run
            """)

    @Option(help: ArgumentHelp("Refuse this whole word or phrase. Can be repeated.", valueName: "text")) var word:
        [String] = []
    @Option(help: ArgumentHelp("Refuse the words in this list, or in standard input for -.", valueName: "file"))
    var wordsFrom: String?
    @Option(help: ArgumentHelp("Refuse links to this domain or path. Can be repeated.", valueName: "address")) var link:
        [String] = []
    @Option(help: ArgumentHelp("Allow this word or link again. Can be repeated.", valueName: "text")) var remove:
        [String] = []
    @Option(help: ArgumentHelp("The most people whom a post may mention; 0 for no limit.", valueName: "number"))
    var mentions: Int?
    @Option(help: ArgumentHelp("The new remote accounts that wait for review.", valueName: "choice")) var hold:
        SpamRules.Hold?
    @Flag(help: "Only show which recent posts the new words and links would have refused.") var dryRun = false
    @Flag(help: "Save the words even if the list may mean something else.") var yes = false
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.") var json = false

    func run() async throws {
        let file = try wordsFrom.map {
            try InputFile.text($0 == "-" ? InputFile.standardInput : UserDirectories.expanded($0), .settings)
        }
        let isChange = !(word + link + remove).isEmpty || file != nil || mentions != nil || hold != nil
        let rules = try await OperatorStore.use(connection) { microblog in
            guard isChange else { return try await microblog.spam.rules() }
            try await OperatorStore.warnOfFirstAccount(microblog)
            let old = try await microblog.spam.rules()
            let list = try WordList(file ?? "", and: word, known: old.words)
            for warning in list.warnings { Terminal.complain(warning.description) }
            let trial = try await microblog.spam.trial(words: list.words, links: link, by: .operator(operatorName))
            if let summary = trial.summary {
                let examples = trial.examples.map { "  \($0.author): \($0.excerpt) (\($0.reason))" }
                Terminal.complain(([summary.description] + examples).joined(separator: "\n"))
            }
            guard !dryRun else {
                Terminal.complain("This was a dry run, so the rules are unchanged.")
                return old
            }
            if !list.doubts.isEmpty, !yes { try Terminal.confirm("save the words as described") }
            return try await microblog.spam.changeRules(by: .operator(operatorName)) { rules in
                for entry in remove where !rules.remove(entry) {
                    throw CLIError(
                        .failed, "'\(entry)' is not refused, so nothing was changed: see starling admin spam rules")
                }
                rules.words += list.words
                rules.links += link
                (rules.mentions, rules.hold) = (mentions ?? rules.mentions, hold ?? rules.hold)
            }
        }
        guard !json else {
            return Terminal.json([
                "words": .array(rules.words.map { .string($0) }), "links": .array(rules.links.map { .string($0) }),
                "mentions": .count(rules.mentions), "hold": .string(rules.hold.rawValue),
            ])
        }
        for word in rules.words { Terminal.line("word: \(word)") }
        for link in rules.links { Terminal.line("link: \(link)") }
        Terminal.line("mentions: \(rules.mentions == 0 ? "no limit" : String(rules.mentions))")
        Terminal.line("hold: \(rules.hold.rawValue)")
    }
}

struct SpamRefusedCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "refused", abstract: "Show the posts that the rules refused in the last week.",
        discussion: "  starling admin spam refused")

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.") var json = false

    func run() async throws {
        let (posts, clock) = try await OperatorStore.use(connection) { (try await $0.spam.refusedPosts(), $0.clock) }
        func time(_ post: RefusedPost) -> String { Timestamp.iso8601(clock.time(of: post.id)) }
        guard !json else {
            let items = posts.map { post -> JSON in
                [
                    "time": .string(time(post)), "author": .string(post.author.text),
                    "reason": .string(post.reason.phrase.description), "text": .string(post.excerpt),
                ]
            }
            return Terminal.json(["refused": .array(items)])
        }
        for post in posts {
            Terminal.line("\(time(post)) \(post.author): \(post.reason.phrase)")
            Terminal.line("  \(post.excerpt.isEmpty ? "(private)" : post.excerpt)")
        }
    }
}

struct SpamFindCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "find", abstract: "Find accounts by their recent posts, and change all of them at once.",
        discussion: """
              starling admin spam find 'free coins' --account-days 7
              starling admin spam find --instance spam.example --then suspend
              starling admin spam find --state held --then release

            A suspension hides all posts of the account.
            Some instances, such as those that run GoToSocial, go on showing the posts of a suspended member.
            """)

    @Argument(help: "A part of a post, of a link or of the author's name.") var text: String?
    @Option(help: ArgumentHelp("Only accounts at this domain and its subdomains.", valueName: "domain")) var instance:
        String?
    @Option(help: ArgumentHelp("Only accounts that are at most this old, or of unknown age.", valueName: "days"))
    var accountDays: Int?
    @Option(help: ArgumentHelp("Only posts that are at most this old.", valueName: "days")) var postDays = 1
    @Option(help: "Only accounts in this state.") var state = SpamWave.State.active
    @Option(help: ArgumentHelp("Do this to the accounts that are found.", valueName: "action")) var then:
        SpamService.Action?
    @Option(help: ArgumentHelp("The reason for a suspension.", valueName: "text")) var reason = "Spam"
    @Flag(help: "Do not ask for confirmation.") var yes = false
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.") var json = false

    func validate() throws {
        try checkRange("--account-days", accountDays, in: 1...3_650)
        try checkRange("--post-days", postDays, in: 1...3_650)
    }

    func run() async throws {
        var query = SpamWave.Query()
        query.text = text ?? ""
        query.instance = instance ?? ""
        query.state = state
        query.accountDays = accountDays
        query.postDays = postDays
        try await OperatorStore.use(connection) { microblog in
            let wave = try await microblog.spam.find(query, by: .operator(operatorName))
            show(wave)
            guard let action = then, !wave.authors.isEmpty else { return }
            if !yes { try Terminal.confirm("\(action.rawValue) these accounts") }
            try SpamCommand.report(
                await microblog.spam.perform(
                    action, on: wave.authors.map(\.account.name), reason: reason, by: .operator(operatorName)))
        }
    }

    private func show(_ wave: SpamWave) {
        guard !json else {
            let items = wave.authors.map { author -> JSON in
                [
                    "name": .string(author.account.name.text), "private_posts": .count(author.privatePosts),
                    "posts": .array(author.posts.map { ["id": .string($0.description), "text": .string($1)] }),
                ]
            }
            return Terminal.json(["accounts": .array(items), "more": .bool(wave.isPartial)])
        }
        for author in wave.authors {
            Terminal.line(author.account.name.text)
            for (id, text) in author.posts { Terminal.line("  \(id) \(text)") }
            if author.privatePosts > 0 { Terminal.line("  private posts: \(author.privatePosts)") }
        }
        Terminal.say("Accounts found: \(wave.authors.count)" + (wave.isPartial ? ". There may be more." : ""))
    }
}

struct SpamReleaseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "release", abstract: "Release held accounts, so that their posts, likes and follows appear.",
        discussion: "  starling admin spam release bea@b.example carl@c.example")

    @Argument(help: "The accounts, as `find --state held` prints them.") var names: [String]
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let names = names.map { AccountName($0.drop { $0 == "@" }) }
        try SpamCommand.report(
            await OperatorStore.use(connection) {
                try await $0.spam.perform(.release, on: names, by: .operator(operatorName))
            })
    }
}
