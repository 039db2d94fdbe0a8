import RichText
import Federation

/// The people, hashtags and pages to which a post refers.
struct PostReferences {
    /// A post notifies at most this many of the people whom it names.
    private static let userLimit = 50

    /// The keys of local users, who need not exist.
    private(set) var users: [String] = []
    var handles: [AccountName] = []
    var hashtags: [String] = []
    var links: [Substring] = []

    fileprivate mutating func add(user: AccountName) {
        if users.count < Self.userLimit, !users.contains(user.key) { users.append(user.key) }
    }
}

extension BlogIndex.State {
    /// Remote posts have their references as data, and local ones in their message.
    func references(in message: String, _ remote: RemoteContent?) -> PostReferences {
        var references = PostReferences()
        if let remote {
            for mention in remote.tags.mentions where !mention.name.contains("@") {
                references.add(user: AccountName(mention.name))
            }
            references.hashtags = remote.tags.hashtags
            references.links = remote.link.map { [$0[...]] } ?? []
            return references
        }
        for part in MessagePart.parts(of: message) {
            switch part {
            case .hashtag(let word): references.hashtags.append(String(word))
            case .mention(let name): references.add(user: AccountName(name))
            case .handle(let name, let host): references.handles.append(AccountName("\(name)@\(host)"))
            case .link(let address): references.links.append(address)
            case .text: continue
            }
        }
        return references
    }

    /// The accounts that a post's text mentions.
    ///
    /// A handle may have passed to another account since the post was written. A local post that is not public is
    /// addressed to these accounts, so only its audience counts.
    func mentionedAccounts(in post: Post) -> [Account] {
        if let mentions = post.limited?.details.remote?.tags.mentions {
            return mentions.compactMap { mention in
                guard mention.name.contains("@") else { return accounts[AccountName(mention.name).key] }
                return federation.person(id: mention.id).flatMap { federation.account(of: AccountName($0.name)) }
            }
        }
        guard post.message.utf8.contains(UInt8(ascii: "@")) else { return [] }
        let isClosed = post.visibility.isClosed && post.limited?.remote == nil && !post.isBackfilled
        let audience = isClosed ? post.limited?.audience.compactMap { federation.account(named: $0) } : nil
        var (keys, found) = (Set<String>(), [Account]())
        func add(_ account: Account?) {
            if let account, keys.insert(account.name.key).inserted { found.append(account) }
        }
        for part in MessagePart.parts(of: post.message) {
            switch part {
            case .mention(let name): add(account(AccountName(name)))
            case .handle(let name, let host):
                let account = federation.account(handle: AccountName("\(name)@\(host)"))
                if let audience, !audience.contains(where: { $0.name == account?.name }) {
                    for other in audience { add(other) }
                } else {
                    add(account)
                }
            case .text, .hashtag, .link: continue
            }
        }
        return found
    }
}
