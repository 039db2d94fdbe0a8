import BlogModel
import BlogText
import Federation
import RichText
import TupleSpace

/// The people, hashtags and pages to which a post refers.
package struct PostReferences {
    /// A post notifies at most this many of the people whom it names.
    private static let userLimit = 50

    /// The keys of local users, who need not exist.
    private(set) var users: [String] = []
    package internal(set) var handles: [AccountName] = []
    var hashtags: [String] = []
    var links: [Substring] = []

    fileprivate mutating func add(user: AccountName) {
        if users.count < Self.userLimit, !users.contains(user.key) { users.append(user.key) }
    }
}

/// Finds the people, hashtags and links to which a post refers.
package struct Mentions {
    let state: BlogIndex.State

    /// Remote posts have their references as data, and local ones in their message.
    package func references(in message: String, _ details: PostDetails?) -> PostReferences {
        var references = PostReferences()
        if let remote = details?.remote {
            for mention in remote.tags.mentions where !mention.name.contains("@") {
                references.add(user: AccountName(mention.name))
            }
            references.hashtags = remote.listedHashtags
            references.links = remote.link.map { [$0[...]] } ?? []
            return references
        }
        for part in details?.parts(of: message) ?? MessagePart.parts(of: message) {
            switch part {
            case .hashtag(let word): references.hashtags.append(String(word))
            case .mention(let name): references.add(user: AccountName(name))
            case .handle: if let name = part.accountName { references.handles.append(name) }
            case .link(let address): references.links.append(address)
            case .text: continue
            }
        }
        return references
    }

    package func names(_ user: AccountName, in message: String, _ details: PostDetails) -> Bool {
        references(in: message, details).users.contains(user.key)
    }

    /// The accounts that a post mentions. A local post that is not public mentions its whole audience, so it shows all who may read it by name.
    ///
    /// A name may have passed to another account since the post was written, or an earlier release may have read it differently. So only the
    /// accounts in the stored audience count.
    func accounts(in post: Post) -> [Account] {
        if let mentions = post.details.remote?.tags.mentions {
            return mentions.compactMap { mention in
                guard mention.name.contains("@") else { return state.accounts[AccountName(mention.name).key] }
                return state.federation.actors.person(id: mention.id).flatMap {
                    state.federation.account(of: AccountName($0.name))
                }
            }
        }
        let isClosed = post.visibility.isClosed && post.remote == nil && !post.isBackfilled
        let hasNames = MessagePart.mayHaveNames(post.message)
        guard hasNames || isClosed else { return [] }
        let audience =
            isClosed
            ? post.audience.people.compactMap { state.accounts[$0.key] ?? state.federation.account(named: $0) } : nil
        var (keys, found) = (Set<String>(), [Account]())
        func add(_ account: Account?) {
            if let account, keys.insert(account.name.key).inserted { found.append(account) }
        }
        for part in hasNames ? post.details.parts(of: post.message) : [] {
            guard let name = part.accountName else { continue }
            let account = name.isRemote ? state.federation.account(handle: name) : state.account(name)
            if account?.name == post.user || audience?.contains(where: { $0.name == account?.name }) ?? true {
                add(account)
            }
        }
        for account in audience ?? [] where account.name != post.user { add(account) }
        return found
    }

    /// The users whom a post notified by naming them.
    package func notifiedUsers(of id: TupleID) -> [AccountName] {
        state.marks.all(.mention, on: id).map { state.people.name(of: $0.person) }
    }
}
