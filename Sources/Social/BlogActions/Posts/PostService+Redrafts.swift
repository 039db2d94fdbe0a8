import BlogIndexing
import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

/// "Delete and re-draft" in an app sends a members-only post again as one for followers: see `PostContent.visibilityForApps`. Local followers are
/// members. But on a site that federates, such posts also go to other instances, so the copy must stay members-only.
extension PostService {
    private static let redraftLifetime = TimeSpan.hours(1)

    /// Call this before an app deletes a post.
    package func expectRedraft(of post: PostContent, by user: SignedInUser) async throws {
        guard post.details.isMembersOnly, index.read(\.federation.isOn) else { return }
        let mark = RedraftMark.fields(user: .name(user.name))
        try await database.commit(
            BlogTransaction(
                for: user,
                [
                    .takeIfAny(space: BlogSpaces.settings, .init(exactly: mark)),
                    .write(mark, to: BlogSpaces.settings, lease: .lasting(Self.redraftLifetime)),
                ]
            ).essential)
    }

    /// Whether a draft from an app may be such a copy.
    package func mayBeRedraft(_ draft: Draft, by user: SignedInUser) async throws -> Bool {
        guard draft.visibility == .private, index.read(\.federation.isOn) else { return false }
        let mark = RedraftMark.layout.template([.user: .name(user.name)])
        return try await server.count(mark, in: BlogSpaces.settings, consistency: .linearizable).count > 0
    }

}
