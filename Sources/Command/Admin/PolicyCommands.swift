import CommandArguments
import Certificates
import InputFiles
import StarlingClient
import TupleJSON
import TupleSpace

struct PolicyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "policy", abstract: "Set who may write, read, take and administer in a space.",
        discussion: """
            A space without a policy uses the --default policy; if there is none, everybody may do everything. A policy is \
            a JSON object with a rule for "write", "read", "take" and "administer". A rule is "everybody", "nobody", \
            "signed-in", or an array of clauses that must all hold. A clause is an array of conditions, one of which must \
            hold: "signed-in", {"user":"alice"}, {"role":"moderator"}, {"caller-in":0} (the tuple's first field is the \
            caller's name), or {"exists":{"space":"rights","tuple":["post",{"field":1},{"caller":true}]}} (such a tuple \
            exists). The default rule is "everybody", and "nobody" for administer. Admins may administer every space.
            """,
        subcommands: [PolicyShowCommand.self, PolicySetCommand.self, PolicyRemoveCommand.self])
}

struct PolicyTarget: ParsableArguments {
    @Argument(help: "The space.")
    var space: String?
    @Flag(name: .customLong("default"), help: "The policy of all spaces without their own.")
    var isDefault = false

    func validate() throws {
        guard (space == nil) == isDefault else { throw ValidationError("name a space, or use --default") }
    }

    init() {}
    init(space: String?) {
        self.space = space
        isDefault = space == nil
    }

    var displayName: String { space.map { "the space \($0)" } ?? "all spaces without a policy of their own" }
}

struct PolicyShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Print a policy as JSON.",
        discussion: """
              starling admin policy show blog
              starling admin policy show --default

            Exits with 3 if there is none.
            """)

    @OptionGroup var target: PolicyTarget
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let policy = try await connection.withClient(as: .admin) { try await $0.policy(of: target.space).policy }
        guard let policy else { throw CLIError(.notFound, "there is no policy for \(target.displayName)") }
        Terminal.line(JSONText.json(policy).text)
    }
}

struct PolicySetCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Set the policy of a space.",
        discussion: """
              starling admin policy set blog '{"write":[["signed-in"],[{"caller-in":0}]],"take":"nobody"}'
              starling admin policy set --default --from policy.json
            """)

    @Argument(
        help: ArgumentHelp("The space (not with --default) and the policy, a JSON object.", valueName: "space|json")
    )
    var words: [String] = []
    @Flag(name: .customLong("default"), help: "The policy of all spaces without their own.")
    var isDefault = false
    @Option(help: ArgumentHelp("A file with the policy; - is standard input.", valueName: "file"))
    var from: String?
    @OptionGroup var connection: ConnectionOptions

    private var wanted: Int { (isDefault ? 0 : 1) + (from == nil ? 1 : 0) }

    func validate() throws {
        guard words.count == wanted else {
            throw ValidationError("name a space, or use --default, and then the policy: a JSON object, or --from FILE")
        }
    }

    func run() async throws {
        let policy = try read()
        let target = PolicyTarget(space: isDefault ? nil : words[0])
        try await connection.withClient(as: .admin) { client in
            _ = try await client.setPolicy(policy, of: target.space)
        }
        Terminal.line("set the policy of \(target.displayName)")
    }

    private func read() throws(CLIError) -> Policy {
        let text = if let from { try UserFile.textOrInput(from, .json) } else { words.last ?? "" }
        do throws(JSONText.Invalid) {
            return try JSONText.policy(text)
        } catch {
            throw CLIError(.wrongUsage, (from.map { "\($0): " } ?? "") + error.description)
        }
    }
}

struct PolicyRemoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Remove a policy: then the default one applies.",
        discussion: "  starling admin policy remove blog")

    @OptionGroup var target: PolicyTarget
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await connection.withClient(as: .admin) { client in _ = try await client.setPolicy(nil, of: target.space) }
        Terminal.line("removed the policy of \(target.displayName)")
    }
}
