extension BlogIndex.State {
    /// The accounts that a post's text mentions.
    ///
    /// A handle may have passed to another account since the post was written. A local post that is not public is
    /// addressed to these accounts, so only its audience counts.
    func mentionedAccounts(in post: Post) -> [Account] {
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
