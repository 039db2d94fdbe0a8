import CommandArguments
import Certificates
import Foundation
import InputFiles
import Microblog
import PluralNouns
import StarlingClient
import TupleJSON
import TupleSpace

struct PostCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "post", abstract: "Post a message.",
        discussion: """
              starling post --user alice --topic distsys "Consensus is agreement with witnesses"
              fortune | starling post --topic wisdom --split -
              starling post --group choir 'We begin at seven.'

            The default topic is the first #word of the message, or `general`. The message `-` is read from standard \
            input. With --split a long message becomes several numbered posts.
            """)

    @OptionGroup var connection: ConnectionOptions
    @Option(help: Setting.user.help)
    var user: String?
    @Option(help: ArgumentHelp("The topic: no spaces, no slashes.", valueName: "name"))
    var topic: String?
    @Option(help: ArgumentHelp("Post in one of your groups. A !name in the message does the same.", valueName: "name"))
    var group: String?
    @Flag(help: "Split a message that is too long into numbered posts.")
    var split = false
    @Flag(inversion: .prefixedNo, help: "Let only signed-in members read the post. The site sets the default.")
    var membersOnly: Bool?
    @Flag(help: "Print JSON.")
    var json = false
    @Argument(
        help: "The message, at most \(PostRules.messageLength.upperBound, "character") unless the site allows more.")
    var message: String

    func validate() throws {
        guard group == nil || topic == nil && membersOnly != false else {
            throw ValidationError("a post in a group takes neither --topic nor --no-members-only")
        }
    }

    func run() async throws {
        let settings = try connection.settings([.user: user])
        let author = try Self.author(settings)
        let text = message == "-" ? try Self.standardInput() : PostRules.plain(message: message)
        let topic = PostRules.plain(topic: topic ?? Post.defaultTopic(of: text))
        let limit = await limit(for: text)
        let messages = split ? MessageSplitter(characters: limit).split(text) : [text]
        for message in messages { try PostRules.check(user: author, topic: topic, message: message, limit: limit) }
        let token = try ClusterAddress.shownToken(settings)
        if let group {
            let web = try await webClient(of: author, token: token, isForGroup: true)
            return try await post(messages, by: author, under: web.group(named: group).id.topic, through: web)
        }
        // The site chooses among the hashtags itself, because only it knows which topics are private.
        let chosenTopic = self.topic == nil && messages.count == 1 ? nil : topic
        try await ClusterAddress(settings).withClient { client in
            let blog = PostStore(store: client, postLength: limit)
            if !token.isEmpty, try await namesGroup(text, under: topic, by: author, blog, token: token) {
                guard messages.count == 1 else {
                    throw CLIError(
                        .wrongUsage,
                        "the text names a group: give --group, so that all its parts go there. If you meant no group, remove the ! or @ before its name"
                    )
                }
                let web = try await webClient(of: author, token: token, isForGroup: true)
                return try await post(messages, by: author, under: chosenTopic, through: web)
            }
            if self.topic == nil, messages.count > 1, !token.isEmpty {
                try await blog.checkDefaultTopic(of: text, user: author)
            }
            if try await isForMembers(client, hasToken: !token.isEmpty) {
                let web = try await webClient(of: author, token: token, isForGroup: false)
                return try await post(messages, by: author, under: chosenTopic, through: web)
            }
            for message in messages {
                show(try await blog.post(user: author, topic: topic, message: message), author, topic)
            }
        }
    }

    private func isForMembers(_ store: any TupleStore, hasToken: Bool) async throws -> Bool {
        if let membersOnly { return membersOnly }
        // Only a site with accounts has a default, and nobody can post there without a token.
        guard hasToken else { return false }
        do throws(Failure) {
            return try await SiteAccess.read(from: store, .linearizable) != .open
        } catch {
            // A cluster with policies of its own may keep the space from this user.
            guard error.code == .notAllowed else { throw error }
            return false
        }
    }

    private func namesGroup(_ text: String, under topic: String, by author: String, _ blog: PostStore, token: String)
        async throws -> Bool
    {
        let words = GroupWord.all(in: topic) + GroupWord.all(in: text)
        for word in words where try await blog.namesGroup(word, user: author, topic: topic) {
            guard word.isMention else { return true }
            let person = try? await WebClient.find(connection, nil, token: token).ask(
                "/api/v1/accounts/lookup", [("acct", word.name)])
            if person == nil { return true }
        }
        let keys = Set(words.filter(\.needsGroup).map(\.key))
        guard !keys.isEmpty else { return false }
        // Only the pages know the open groups that the author has not joined. A program's token does not work there.
        let known = (try? await WebClient.find(connection, nil, token: token).groups()) ?? []
        return known.contains { $0.settings.isOpen && keys.contains(GroupWord.key($0.name)) }
    }

    /// A client that is signed in as the author.
    private func webClient(of author: String, token: String, isForGroup: Bool) async throws -> WebClient {
        let web = try await WebClient.find(connection, nil, token: token)
        let needsLogin = CLIError(
            .notPermitted,
            isForGroup
                ? "a post in a group needs `starling login` as \(author)"
                : "a members-only post needs `starling login` as \(author); --no-members-only makes a public post")
        let name: String
        do {
            name = try await web.ask("/api/v1/accounts/verify_credentials").member("acct") ?? ""
        } catch let error as CLIError where error.exitCode == .notPermitted { throw needsLogin }
        guard name.lowercased() == author.lowercased() else {
            throw CLIError(
                .notPermitted,
                "the key is \(name.harmless())'s: add --user \(name.harmless()), or use `starling login` as \(author)")
        }
        // A server of an earlier release would ignore `local_only`, and publish the post.
        guard try await web.ask("/api/v2/instance")["configuration"]?["statuses"]?["local_only"]?.isTrue == true else {
            throw CLIError(.failed, "members-only posts work once all servers of this site have been updated")
        }
        return web
    }

    /// Posts through the Mastodon API, because only servers can write posts for members or a group.
    private func post(_ messages: [String], by author: String, under topic: String?, through web: WebClient)
        async throws
    {
        for message in messages {
            let fields: JSON = [
                "status": .string(message), "topic": .text(topic), "visibility": "public", "local_only": true,
            ]
            let status = try await web.ask("/api/v1/statuses", [], "POST", fields: fields)
            let (id, topic) = (status.member("id") ?? "", status.member("topic") ?? "")
            if json {
                Terminal.json(["id": .string(id), "user": .string(author), "topic": .string(topic), "local_only": true])
            } else if PostTopic(topic).isGroup, let title = status["group"]?.member("title") {
                Terminal.line("posted in \(title.harmless()) as \(author): id \(id)")
            } else {
                Terminal.line("posted for members under \(topic) as \(author): id \(id)")
            }
        }
    }

    /// The number of characters that a post may have. The site's own limit costs an HTTP request, so it is fetched only for a long text.
    private func limit(for text: String) async -> Int {
        let defaultLength = Site.postLengths.lowerBound
        guard PostRules.length(of: text) > defaultLength else { return defaultLength }
        // A cluster need not have pages that this machine can reach.
        let instance = try? await WebClient.find(connection, nil, token: "").ask("/api/v2/instance")
        guard case .int(let limit)? = instance?["configuration"]?["statuses"]?["max_characters"] else {
            return defaultLength
        }
        return max(defaultLength, Int(limit))
    }

    private func show(_ result: WriteResult, _ author: String, _ topic: String) {
        guard json else { return Terminal.line("posted under \(topic) as \(author): id \(result.id)") }
        Terminal.json([
            "id": .string(result.id.description), "position": .string(result.position.description),
            "user": .string(author), "topic": .string(topic),
        ])
    }

    private static func author(_ settings: Settings) throws(CLIError) -> String {
        if let user = settings[.user] { return PostRules.plain(user: user) }
        let login = NSUserName()
        guard PostRules.problem(user: login) == nil else {
            throw CLIError(
                .wrongUsage,
                "your login name \"\(login)\" cannot be a user name here: give one with --user or STARLING_USER")
        }
        return login
    }

    /// Reads the message without its last line end, as shells do with the output of commands.
    private static func standardInput() throws(CLIError) -> String {
        let text = PostRules.plain(message: try UserFile.textOrInput("-", .message))
        return text.hasSuffix("\n") ? String(text.dropLast()) : text
    }
}
