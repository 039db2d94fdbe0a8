import CommandArguments
import Microblog
import TupleJSON

struct ReplaceSecretsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace-secrets", abstract: "Replace the site's secrets, after somebody got a copy of its data.",
        discussion: """
              starling admin replace-secrets

            People stay signed in. The site gets a new key for federation. Invitations, password links and the addresses \
            of restricted pictures stop working, and open forms must be loaded again. Devices must turn push \
            notifications on again, and apps that got them must sign in again. Update all servers first.
            """)

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let result = try await OperatorStore.use(connection) { try await $0.secrets.replace(byOperator: operatorName) }
        guard !json else {
            return Terminal.json([
                "version": .int(Int64(result.version)), "federation_key": .bool(result.replacesFederationKey),
                "ended_links": .int(Int64(result.endedLinks)),
                "ended_push_subscriptions": .int(Int64(result.endedSubscriptions)),
                "signed_out_apps": .int(Int64(result.signedOutApps)),
            ])
        }
        Terminal.line("the site's secret has version \(result.version) now")
        if result.replacesFederationKey {
            Terminal.line("the key for federation is new; 'starling admin federation' lists the instances that lack it")
        }
        Terminal.line("invitations and links ended: \(result.endedLinks)")
        Terminal.line("push subscriptions ended: \(result.endedSubscriptions)")
        Terminal.line("apps signed out: \(result.signedOutApps)")
    }
}
