import HTTPServer
import Microblog

/// The services from which entities get their details, and the cache of their texts. Each request makes its own
/// `Entities`, which copies only the reference to this.
final class EntitySources: Sendable {
    let accounts: AccountService
    let posts: PostService
    let timelines: TimelineService
    let relationships: RelationshipService
    let notifications: NotificationService
    let pictures: PictureService
    let announcements: AnnouncementService
    let decisions: DecisionService
    let spam: SpamService
    let federation: FederationService
    let site: SiteService
    let access: AccessService
    let view: BlogView
    let clock: BlogClock
    let log: FailureLog
    let cache: EntityCache

    init(microblog: Microblog, caches: CacheSizes = .full) {
        accounts = microblog.accounts
        posts = microblog.posts
        timelines = microblog.timelines
        relationships = microblog.relationships
        notifications = microblog.notifications
        pictures = microblog.pictures
        announcements = microblog.announcements
        decisions = microblog.decisions
        spam = microblog.spam
        federation = microblog.federation
        site = microblog.site
        access = microblog.access
        view = microblog.view
        clock = microblog.clock
        log = microblog.log
        cache = EntityCache(sizes: caches)
    }
}
