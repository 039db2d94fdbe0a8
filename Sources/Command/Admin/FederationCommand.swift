import ClusterStatus
import CommandArguments
import Federation
import HTTPServer
import Localization
import Microblog
import TupleJSON
import WebBasics

struct FederationCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "federation", abstract: "Federate with Mastodon and other ActivityPub instances.",
        discussion: """
              starling admin federation                            the state, and unreachable instances
              starling admin federation on
              starling admin federation block spam.example --comment 'sends advertising'
              starling admin federation rules import blocklist.csv
              starling admin federation refused                    refused activities, with reasons

            All servers need the same public-address, which begins with https://. It can never be changed after that.
            """,
        subcommands: [
            FederationStateCommand.self, FederationOnCommand.self, FederationOffCommand.self,
            FederationSettingsCommand.self, FederationBlockCommand.self, FederationLimitCommand.self,
            FederationAllowCommand.self, FederationUnblockCommand.self, FederationRulesCommand.self,
            BlocklistCommand.self, FederationRefusedCommand.self,
        ], defaultSubcommand: FederationStateCommand.self)
}

struct FederationStateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "state",
        abstract: "Show whether federation is on, what is missing, and which instances are unreachable.",
        discussion: "  starling admin federation state")

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.") var json = false

    func run() async throws {
        FederationText.show(try await OperatorStore.federation(connection), json: json)
    }
}

struct FederationOnCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "on", abstract: "Turn federation on, or resume it after a restore.",
        discussion: """
              starling admin federation on
              starling admin federation on --only-allowed on       federate only with instances that you allow
              starling admin federation on --account-domain example.com
            """)

    @Option(
        help: ArgumentHelp(
            "The public address to use, if the servers have had different ones.", valueName: "url"))
    var address: String?
    @Option(
        help: ArgumentHelp(
            "The domain in handles such as @ada@example.com, if the site has another one. It can be chosen only the first time.",
            valueName: "domain"))
    var accountDomain: String?
    @Option(help: ArgumentHelp(FederationText.onlyAllowed, valueName: "choice")) var onlyAllowed: OnOrOff?
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.") var json = false

    func run() async throws {
        let overview = try await OperatorStore.federation(connection) { federationAdmin in
            try await federationAdmin.turnOn(
                byOperator: operatorName, at: address, isOnlyForAllowed: onlyAllowed.map { $0 == .on },
                accountDomain: accountDomain)
        }
        FederationText.show(overview, json: json)
    }
}

struct FederationOffCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "off", abstract: "Turn federation off. Your followers' instances are notified.",
        discussion: """
              starling admin federation off

            Keep the site running for a week: other instances fetch its keys to verify the notice.
            """)

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.") var json = false

    func run() async throws {
        let overview = try await OperatorStore.federation(connection) { try await $0.turnOff(byOperator: operatorName) }
        FederationText.show(overview, json: json)
    }
}

struct FederationSettingsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "settings", abstract: "Show or change who may federate with this site, and what others can read.",
        discussion: """
              starling admin federation settings
              starling admin federation settings --only-allowed on
              starling admin federation settings --signed-requests on --public-rules off

            Omitted settings do not change.
            """)

    @Option(help: ArgumentHelp(FederationText.onlyAllowed, valueName: "choice")) var onlyAllowed: OnOrOff?
    @Option(
        help: ArgumentHelp(
            "on or off: remote instances must sign requests for posts and profiles, so that blocked ones get none.",
            valueName: "choice"))
    var signedRequests: OnOrOff?
    @Option(
        help: ArgumentHelp(
            "on or off: everybody can see which instances are blocked or limited, without your comments.",
            valueName: "choice"))
    var publicRules: OnOrOff?
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.") var json = false

    func run() async throws {
        let overview = try await OperatorStore.use(connection) { microblog in
            if [onlyAllowed, signedRequests, publicRules].contains(where: { $0 != nil }) {
                try await microblog.federationAdmin.changeSetting(by: .operator(operatorName)) { setting in
                    setting.isOnlyForAllowed = onlyAllowed.map { $0 == .on } ?? setting.isOnlyForAllowed
                    setting.needsSignatures = signedRequests.map { $0 == .on } ?? setting.needsSignatures
                    setting.publishesRules = publicRules.map { $0 == .on } ?? setting.publishesRules
                }
            }
            return try await microblog.federationAdmin.overview()
        }
        let choices = FederationText.choices(overview.setting)
        guard !json else {
            return Terminal.json(
                .object(choices.map { JSON.Member($0.name.replacing("-", with: "_"), .bool($0.isOn)) }))
        }
        for choice in choices { Terminal.line("\(choice.name): \(choice.isOn ? "on" : "off")") }
    }
}

struct FederationRefusedCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "refused",
        abstract: "Show the incoming and outgoing activities that were refused in the last week, and why.",
        discussion: """
              starling admin federation refused

            A wrong signature often means that the local or the remote clock is wrong.
            """)

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.") var json = false

    func run() async throws {
        let refused = try await OperatorStore.use(connection) { try await $0.federationAdmin.refusals() }
        guard !json else {
            let items = refused.map { record in
                [
                    "host": .string(record.host), "reason": .string(record.reason), "count": .count(record.count),
                    "latest": .string(Timestamp.iso8601(milliseconds: record.latest)),
                ] as JSON
            }
            return Terminal.json(["refused": .array(items)])
        }
        var table = Table(("LAST", .left), ("COUNT", .right), ("SERVER", .left), ("REASON", .left))
        for record in refused {
            table.add(
                Timestamp.iso8601(milliseconds: record.latest), String(record.count),
                record.host.isEmpty ? "others" : record.host,
                FederationAdmin.sentence(forRefusal: record.reason).description)
        }
        table.lines.forEach { Terminal.line($0) }
    }
}

enum OnOrOff: String, ExpressibleByArgument, CaseIterable { case on, off }

/// Prints the state of federation.
enum FederationText {
    static let onlyAllowed = "on or off: only instances that you allow can federate with this site."

    static func choices(_ setting: FederationSetting?) -> [(name: String, isOn: Bool)] {
        [
            ("only-allowed", setting?.isOnlyForAllowed ?? false),
            ("signed-requests", setting?.needsSignatures ?? false),
            ("public-rules", setting?.publishesRules ?? false),
        ]
    }

    static func show(_ overview: FederationOverview, json: Bool) {
        let problems = overview.problems.map { FederationAdmin.sentence(for: $0).description }
        guard !json else {
            return Terminal.json([
                "state": .string(overview.setting?.state.rawValue ?? "off"), "address": .string(overview.address),
                "paused": .bool(overview.isPaused), "problems": .array(problems.map { .string($0) }),
                "followers": .count(overview.followers),
                "waiting": .count(overview.waiting), "late": .count(overview.late), "rules": .count(overview.rules),
                "old_key": .array(
                    overview.oldKey.map { ["host": .string($0.host), "state": .string($0.state.rawValue)] }),
                "silent": .array(
                    overview.silent.map {
                        ["host": .string($0.host), "since": .string(Timestamp.iso8601(milliseconds: $0.silentSince))]
                    }),
            ])
        }
        Terminal.line("federation: \(overview.isPaused ? "paused" : overview.setting?.state.rawValue ?? "off")")
        if !overview.address.isEmpty { Terminal.line("address: \(overview.address)") }
        if let domain = overview.setting?.accountDomain {
            Terminal.line("account domain: \(domain)")
            Terminal.line(
                "  https://\(domain)/.well-known/webfinger must redirect to \(overview.address)/.well-known/webfinger, with its query"
            )
        }
        for problem in problems { Terminal.line("problem: \(problem)") }
        guard overview.setting != nil else { return }
        for choice in choices(overview.setting) where choice.isOn { Terminal.line("\(choice.name): on") }
        Terminal.line("remote followers: \(overview.followers)")
        Terminal.line("waiting to be sent: \(overview.waiting)")
        if overview.late > 0 { Terminal.line("waiting for a retry: \(overview.late)") }
        for record in overview.silent {
            Terminal.line("no answer since \(Timestamp.iso8601(milliseconds: record.silentSince)): \(record.host)")
        }
        for handover in overview.oldKey {
            let reason = FederationAdmin.sentence(forOldKey: handover).description
            Terminal.line("may still have the old key: \(handover.host) (\(reason))")
        }
        Terminal.line("rules for remote instances: \(overview.rules)")
    }
}
