import BlogModel
import Federation
import Localization

extension PostDetails {
    package func checkPlayers() throws(BlogError) {
        guard attachments.count > 1, attachments.contains(where: \.kind.traits.standsAlone) else { return }
        throw BlogError(.invalid, "A video or audio file must be the only attachment of its post.")
    }
}
