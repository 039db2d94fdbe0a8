import ServerLogging
import Microblog
import OutgoingHTTP
import StarlingCollections
import Synchronization
import TupleSpace

/// Makes previews of the pages to which new posts link.
///
/// Every server sees each post. The first one fetches the page at once. The others look some seconds later whether that has happened, and take over
/// if not: see `Claim`. So other sites get one request, however many servers and readers there are.
package final class PreviewFetcher: Sendable {
    /// The lease of a claim. The server extends it while it works, because a picture may wait for its turn.
    private static let lease = Duration.seconds(60)
    /// How often one server asks a site that does not answer.
    private static let attempts = 2

    private let microblog: Microblog
    private let pages: LinkedPages
    private let turn: Duration
    /// The number of servers that look at a link before this one. It depends on the given number.
    private let rank: @Sendable (UInt64) async -> Int
    private let logger: Logger
    private let turns = HostTurns(perHost: 2, inAll: 8)
    private let queue = Mutex(PreviewQueue())
    private let reach = Mutex(OutsideReach())

    /// - Parameter turn: the time between the looks of two servers.
    package init(
        microblog: Microblog, pages: LinkedPages, turn: Duration, logger: Logger,
        rank: @escaping @Sendable (UInt64) async -> Int
    ) {
        self.microblog = microblog
        self.pages = pages
        self.turn = turn
        self.logger = logger
        self.rank = rank
    }

    /// Makes previews, and verifies the links in local profiles, until the task is cancelled.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { [microblog, pages] in
                await microblog.accounts.keepVerifyingLinks { await pages.page($0, linksBackTo: $1.text) }
            }
            func look(at post: TupleID) {
                // Without accounts, anybody could turn previews on.
                guard microblog.accounts.isKnownToHaveAccounts,
                    let (link, author) = microblog.previews.missing(in: post),
                    queue.withLock({ $0.begin(link, of: author, at: .now) })
                else { return }
                group.addTask {
                    await self.make(link, for: post)
                    self.queue.withLock { $0.end(link) }
                }
            }
            while !Task.isCancelled {
                // Until the index is complete, previews may seem to be missing. No event tells when it is, and a check costs little.
                while !microblog.view.isServing, !Task.isCancelled { try? await Task.sleep(for: .milliseconds(100)) }
                let feed = microblog.view.changes { Self.post(in: $0) != nil }
                // During an update, all servers stop one after another, and perhaps each before it could make these.
                for post in microblog.previews.latestPosts { look(at: post) }
                // The stream ends if this server misses changes.
                for await changes in feed {
                    for post in changes.compactMap(Self.post(in:)) { look(at: post) }
                }
            }
            group.cancelAll()
        }
    }

    /// The post that is new, or has a new text, if it may have a link.
    private static func post(in change: BlogChange) -> TupleID? {
        switch change {
        case .posted(let post): !post.isPlain || MessagePart.mayHaveMore(post.message) ? post.id : nil
        case .changed(let post): post.id
        default: nil
        }
    }

    /// Returns when a server has made the preview, or this one gives up.
    private func make(_ link: PreviewedLink, for post: TupleID) async {
        let claim = microblog.previews.claim(for: link)
        var silences = 0
        await claim.whenFree(after: await rank(link.digest), every: turn, within: PreviewService.memory / 2) {
            // Another server may have made it some time ago.
            guard microblog.previews.isMissing(link) else { return true }
            let (isDone, hasAnswered) =
                await turns.run(link.host) {
                    let outcome = await attempt(link, for: post, claim)
                    return (outcome, outcome.hasAnswered)
                } ?? (true, nil)
            if hasAnswered == false { silences += 1 }
            return isDone || silences == Self.attempts
        }
    }

    /// - Returns: whether the preview is made, and whether the site responded; nil if this server did not ask it.
    private func attempt(_ link: PreviewedLink, for post: TupleID, _ claim: Claim) async -> (
        isDone: Bool, hasAnswered: Bool?
    ) {
        guard (try? await claim.take(for: Self.lease)) == true else { return (false, nil) }
        return await claim.extended(by: Self.lease) {
            await fetch(link, namingSite: microblog.previews.isPublic(post), claim)
        }
    }

    private func fetch(_ link: PreviewedLink, namingSite: Bool, _ claim: Claim) async -> (
        isDone: Bool, hasAnswered: Bool?
    ) {
        let empty = PreviewCard(link: link.address)
        guard let url = OutgoingURL(written: link.address) else { return (await keep(empty, claim), nil) }
        switch await pages.page(url, namingSite: namingSite) {
        case .page(let page, let url, let type):
            note(link.host)
            let head = PageHead(page, type: type)
            let card = head.card(of: link.address, at: url)
            var picture: [UInt8]?
            if !card.title.isEmpty, let address = url.address(of: head.picture) {
                picture = await pages.picture(address, namingSite: namingSite)
            }
            return (await keep(card, picture: picture, claim), true)
        case .nothing: return (await keep(empty, claim), true)
        case .silence(let reason):
            note(link.host, reason)
            try? await claim.release()
            return (false, false)
        }
    }

    /// - Returns: false if the cluster does not answer, or the claim has expired.
    private func keep(_ card: PreviewCard, picture: [UInt8]? = nil, _ claim: Claim) async -> Bool {
        (try? await microblog.previews.keep(card, picture: picture, after: claim)) ?? false
    }

    /// - Parameter reason: why the site did not answer; nil if it did.
    private func note(_ host: String, _ reason: String? = nil) {
        // A server that stops cancels its requests.
        guard !Task.isCancelled else { return }
        let isNew = reach.withLock { $0.note(host, hasAnswered: reason == nil, at: .now) }
        guard isNew, let reason else { return }
        logger.notice(
            "links in posts get no previews from this server, because no site answers: \(reason). Admins can turn previews off at /admin/site"
        )
    }
}
