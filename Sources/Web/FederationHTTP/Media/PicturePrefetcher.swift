import Federation
import Microblog
import MicroblogHTTP
import RichText
import StarlingCollections
import Synchronization
import Timeouts
import TupleSpace

/// Fetches the pictures of posts that followed accounts write or boost, before anybody looks at them. Every server does
/// so, because each has its own cache. Pictures beyond the limits are fetched for their first reader.
final class PicturePrefetcher: Sendable {
    /// Keeps a flood of posts from evicting the pictures that people look at.
    struct Budget {
        static let bytesPerHour = 128 << 20

        private var spent = 0
        private var end: ContinuousClock.Instant?

        mutating func hasRoom(at now: ContinuousClock.Instant) -> Bool {
            if end ?? now <= now { (spent, end) = (0, now + .seconds(3_600)) }
            return spent < Self.bytesPerHour
        }

        mutating func spend(_ bytes: Int) { spent += bytes }
    }

    private static let (attachmentLimit, emojiLimit) = (4, 8)
    private static let largestPicture = 4 << 20

    private let microblog: Microblog
    private let loader: MediaLoader
    /// It takes at most half of the requests that `RemoteMedia` allows, for one host and in all. Readers have the rest.
    private let work = BackgroundWork()
    private let budget = Mutex(Budget())

    init(microblog: Microblog, loader: MediaLoader) {
        self.microblog = microblog
        self.loader = loader
    }

    /// Runs until the task is cancelled.
    func run() async {
        repeat {
            // No event tells when the index is complete, and a check costs little.
            guard microblog.view.isServing else { continue }
            // The stream ends if this server misses changes.
            for await changes in microblog.view.changes(with: Self.isRemote) {
                for change in changes {
                    if let id = microblog.federation.followedPost(in: change) { await begin(post: id) }
                }
            }
        } while await Task.pause(for: .milliseconds(100))
    }

    private static func isRemote(_ change: BlogChange) -> Bool {
        switch change {
        case .posted(let post), .changed(let post): post.user.isRemote
        case .fact(.boost(let booster, _, _), _): booster.isRemote
        default: false
        }
    }

    private func begin(post id: TupleID) async {
        // Readers fetch the pictures of a post that cannot be read now.
        guard let post = try? await microblog.federation.remotePost(id),
            let author = microblog.accounts.account(named: post.user),
            let secret = try? await microblog.secrets.first()
        else { return }
        if let avatar = author.remote?.avatar { begin(.init(url: avatar), of: author.id) }
        for attachment in post.details.attachments.prefix(Self.attachmentLimit) {
            guard let file = attachment.remote, let shown = attachment.proxied(in: post.id, of: post.user, secret)
            else { continue }
            if let poster = file.poster {
                begin(.init(url: poster), of: post.id)
            } else if shown.kind.isPicture {
                begin(.init(url: file.url, isStill: shown.preview != nil), of: post.id)
            }
        }
        for emoji in (post.details.remote?.tags.emoji ?? []).prefix(Self.emojiLimit) {
            begin(.init(url: emoji.url), of: post.id)
        }
    }

    private func begin(_ need: MediaLoader.Need, of subject: TupleID) {
        guard need.url.hasPrefix("https://"), loader.media.cachedFile(at: need.url) == nil else { return }
        work.begin(need.url, at: RemotePerson.host(of: need.url)) { [self] in
            // The post may be deleted by now, and a rule may refuse its author's pictures.
            guard budget.withLock({ $0.hasRoom(at: .now) }),
                (try? await microblog.federation.visibility(of: ProxiedPicture(need.url, of: subject))) != nil
            else { return true }
            guard let file = await loader.media.file(at: need.url) else {
                // A host may publish a file a moment after its post.
                loader.media.forgetFailure(of: need.url)
                return false
            }
            let isSmall = file.isPicture && file.length <= Self.largestPicture
            budget.withLock { $0.spend(min(file.length, RemoteMedia.wholeBytes)) }
            if isSmall { _ = try? await loader.begin(need).value }
            return true
        }
    }
}
