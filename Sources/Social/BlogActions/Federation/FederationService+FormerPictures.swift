import BlogIndexing
import BlogModel
import BlogStore
import Federation
import Synchronization
import TupleSpace

/// Release 0.1c gave apps addresses that name only a picture's URL. Like today's addresses, they must work only while an account or post shows the
/// picture. The index has no URLs of pictures, so a server lists them when it gets such an address. Most servers never do.
extension FederationService {
    /// The posts or accounts, by the hashes of their pictures' URLs. The caller checks each entry, so an outdated one reveals nothing.
    typealias PictureSubjects = [Int: TupleID]

    /// The list reads the oldest remote posts with pictures, so it is made at most once in this time.
    private static let subjectsLifetime = Duration.seconds(3_600)
    private static let postsPerRead = 500

    /// The picture with this URL; nil if no account or post showed it when they were listed.
    package func picture(formerlyAt url: String) async throws -> ProxiedPicture? {
        guard index.isServing else { throw BlogError.reading }
        let listing = memory.pictureSubjects.withLock { known in
            if let known, known.end > .now { return known.listing }
            let listing = Task { try await pictureSubjects() }
            known = (listing, .now + Self.subjectsLifetime)
            return listing
        }
        do {
            return try await listing.value[url.hashValue].map { ProxiedPicture(url, of: $0) }
        } catch {
            memory.pictureSubjects.withLock { if $0?.listing == listing { $0 = nil } }
            throw error
        }
    }

    /// If several posts show a picture, the oldest counts, because only old posts had such addresses.
    private func pictureSubjects() async throws -> PictureSubjects {
        var subjects = PictureSubjects()
        func add(_ url: String?, of subject: TupleID) {
            if let url, subjects[url.hashValue] == nil { subjects[url.hashValue] = subject }
        }
        var last: TupleID = .zero
        // That release kept no more posts than this.
        for _ in 0..<FederationLimits.posts / Self.postsPerRead {
            let (end, tuples) = index.read { state in
                let posts = state.federation.posts.oldest(Self.postsPerRead, above: last)
                let pictured = posts.compactMap { state.limited[$0] }.filter { !$0.details.attachments.isEmpty }
                return (posts.last, pictured.map(\.tuple))
            }
            guard let end else { break }
            last = end
            for (post, _) in try await database.limitedPosts(in: tuples) {
                for image in post.details.attachments { add(image.remote?.url, of: post.id) }
            }
        }
        for known in index.read(\.federation.actors.all) {
            add(known.account.remote?.avatar, of: known.account.id)
            add(known.account.remote?.header, of: known.account.id)
        }
        return subjects
    }
}
