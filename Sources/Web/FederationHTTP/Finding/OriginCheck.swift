import Federation
import Microblog

/// Asks the instance of a post's author about the claims that an applied activity has left open.
struct OriginCheck {
    let microblog: Microblog
    let client: FederationClient
    let site: SiteAddress

    private static let fetchesPerTie = 4

    /// Decides between two edits with the same time. It fetches nothing unless the note is in an `EditTie`.
    /// - Returns: false if the note must come again, for example because its origin did not respond.
    func settle(_ note: Note, by author: RemotePerson, from activity: VerifiedActivity?) async -> Bool {
        guard note.updated != nil else { return true }
        let author = microblog.federation.identify(author)
        let isSettled = await microblog.log.attempt(to: "store a remote post") { () async throws -> Bool in
            for round in 1...Self.fetchesPerTie {
                guard let tie = try await EditTie(note, by: author, in: microblog.inbox) else { return true }
                let result = await client.get(Fetch(.document, note.id), at: site, isFresh: true)
                if case .silence = result { return false }
                if round == 2, let recheck = DeferredActivity(rechecking: note, now: microblog.clock.now.milliseconds) {
                    try await microblog.inbox.postpone(recheck)
                }
                // The first fetch may have joined one that began before this edit.
                if try await tie.settle(with: Note(result, id: note.id), from: activity), round > 1 { return true }
            }
            return false
        }
        return isSettled ?? false
    }

    /// Shows a remote boost if the post's author has really approved it.
    /// - Returns: whether the author's instance responded.
    func verify(_ approval: String, ofBoost activity: VerifiedActivity, of post: KnownPost) async -> Bool {
        let federation = microblog.federation
        guard let author = federation.person(AccountName(post.author)), RemotePerson.host(of: approval) == author.host,
            federation.allows(approval)
        else { return true }
        let result = await client.get(Fetch(.document, approval), at: site)
        if case .silence = result { return false }
        await microblog.log.attempt(to: "apply an incoming activity") {
            guard let uri = try await microblog.outbox.uri(of: post.id, at: site),
                Interaction.boost.isApproval(result, approval, of: activity.id, about: uri, by: author.id)
            else { return }
            let booster = AccountName(federation.identify(activity.person).name)
            try await microblog.inbox.approveBoost(of: post, by: booster, with: approval)
        }
        return true
    }
}
