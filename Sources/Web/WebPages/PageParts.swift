import ClusterStatus
import HTMLTemplates
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleAPI

/// The services and caches that all pages of a gateway share.
package final class PageParts: Sendable {
    let microblog: Microblog
    let cluster: any ClusterView
    let positions: LatestPosition
    let limits: RequestLimits
    let webSessions: WebSessions
    let passwords: PasswordGuard
    let insiders: Insiders
    let tuples: TupleRoutes
    /// This server's secret for making the first account.
    let setupSecret: String
    let groupOptions = LastResults<[GroupLabel], [GroupOption]>()
    let groupLinks = LastResults<[GroupLabel], [ClubFrames.GroupLink]>()
    let nextDates = LastResults<ClubFrames.DatesSource, HTML>()
    package let streams: PageStreams
    let renderedPosts: RenderedPosts
    let pageCache: ResponseCache<CachedPage>

    package var heartbeats: PageHeartbeats { PageHeartbeats(for: streams, heartbeat: tuples.heartbeat) }
    package var errorPages: ErrorPages { ErrorPages(parts: self) }

    package init(
        microblog: Microblog, cluster: any ClusterView, positions: LatestPosition, limits: RequestLimits,
        webSessions: WebSessions, passwords: PasswordGuard, insiders: Insiders, tuples: TupleRoutes,
        setupSecret: String, caches: CacheSizes
    ) {
        self.microblog = microblog
        self.cluster = cluster
        self.positions = positions
        self.limits = limits
        self.webSessions = webSessions
        self.passwords = passwords
        self.insiders = insiders
        self.tuples = tuples
        self.setupSecret = setupSecret
        streams = PageStreams(blog: ReadOnlyBlog(microblog))
        renderedPosts = RenderedPosts(byteLimit: caches.renderedPosts)
        pageCache = ResponseCache(byteLimit: caches.responses)
    }
}
