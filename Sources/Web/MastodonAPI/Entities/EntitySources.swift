import HTTPServer
import Microblog

/// The services from which entities get their details, and the cache of their texts. Each request makes its own
/// `Entities`, which copies only the reference to this.
final class EntitySources: ServiceUser {
    let microblog: Microblog
    let cache: EntityCache

    init(microblog: Microblog, caches: CacheSizes = .full) {
        self.microblog = microblog
        cache = EntityCache(sizes: caches)
    }

    /// Whether the addresses of the account's pictures differ for each session. The shared texts then leave them out.
    func hasSignedPictures(_ account: Account) -> Bool {
        let profile = account.profile
        return (profile.avatar != nil || profile.header != nil) && !pictures.hasPublicProfile(account.name)
    }
}
