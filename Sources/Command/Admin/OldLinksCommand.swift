import CommandArguments
import Microblog

struct OldLinksCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "old-links", abstract: "Redirect old links without a name to users' imported posts.",
        discussion: """
              starling admin user old-links alice bob

            This is for a domain that had another site before. Links such as /@alice/123 work by themselves after alice \
            imports her archive. Links such as /posts/123 name nobody, and archives can be forged, so they lead only \
            to the posts of the users whom you name here.
            """)

    @Argument(help: "The users whose archives you trust.")
    var names: [String]
    @Flag(help: "Stop these redirects.")
    var off = false
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        try await OperatorStore.use(connection) { microblog in
            for name in names {
                try await microblog.oldLinks.trust(AccountName(name), !off, byOperator: operatorName)
                Terminal.line("old links without a name \(off ? "no longer" : "now") lead to the posts of \(name)")
            }
        }
    }
}
