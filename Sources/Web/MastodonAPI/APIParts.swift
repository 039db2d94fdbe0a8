import HTTPServer
import Microblog
import MicroblogHTTP

/// The services and caches that all areas of a gateway's API share.
package final class APIParts: Sendable {
    let microblog: Microblog
    let limits: RequestLimits
    let passwords: PasswordGuard
    let webSessions: WebSessions
    let openRequests: OpenRequests
    /// Routes and streams render with these, so that they share one cache.
    let sources: EntitySources
    package let streams: MastodonStreams
    let heartbeat: Duration
    let cache: CallCache
    let avatars: AvatarCache

    package init(
        microblog: Microblog, limits: RequestLimits, passwords: PasswordGuard, webSessions: WebSessions,
        openRequests: OpenRequests,
        heartbeat: Duration, caches: CacheSizes
    ) {
        self.microblog = microblog
        self.limits = limits
        self.passwords = passwords
        self.webSessions = webSessions
        self.openRequests = openRequests
        sources = EntitySources(microblog: microblog, caches: caches)
        streams = MastodonStreams(blog: ReadOnlyBlog(microblog), renderer: EventRenderer(sources: sources))
        self.heartbeat = heartbeat
        cache = CallCache(view: microblog.view, bytes: caches.responses)
        avatars = AvatarCache(bytes: caches.avatars)
    }
}
