import BlogModel
import Federation
import Localization

extension PostDetails {
    /// Apps and Mastodon show only one player, and nothing beside it.
    package func checkPlayers() throws(BlogError) {
        guard images.count > 1, images.contains(where: { [.video, .audio].contains($0.kind) }) else { return }
        throw BlogError(.invalid, "A video or audio file must be the only attachment of its post.")
    }
}
