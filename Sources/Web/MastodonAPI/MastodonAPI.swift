import HTTPServer
import Microblog
import MicroblogHTTP

/// The Mastodon client API, as far as its clients use it. See docs/programming/mastodon-api.md.
///
/// This type only gives each area its services, and collects the routes.
package struct MastodonAPI: Sendable {
    package let routes: Routes

    package init(
        microblog blog: Microblog, limits: RequestLimits, passwords: PasswordGuard, openRequests: OpenRequests,
        streams: MastodonStreams, heartbeat: Duration, caches: CacheSizes
    ) {
        let sources = streams.sources
        let cache = CallCache(view: blog.view, bytes: caches.responses)
        let pager = TimelinePager(timelines: blog.timelines, view: blog.view)
        let drafts = DraftReader(
            accounts: blog.accounts, posts: blog.posts, pictures: blog.pictures, events: blog.events.redrafts,
            clock: blog.clock)
        let resolver = AddressResolver(
            accounts: blog.accounts, timelines: blog.timelines, federation: blog.federation, clock: blog.clock)
        let subscriber = PushSubscriber(microblog: blog)
        let pushTokens = PushTokens(microblog: blog)
        // The first matching route answers. So areas with fixed paths, such as `accounts/search`, come before the area
        // with `accounts/:id`.
        let areas: [any APIArea] = [
            InstanceRoutes(
                accounts: blog.accounts, pictures: blog.pictures, federation: blog.federation,
                federationAdmin: blog.federationAdmin, site: blog.site, access: blog.access, secrets: blog.secrets,
                clock: blog.clock),
            AnnouncementRoutes(announcements: blog.announcements),
            DiscoveryRoutes(accounts: blog.accounts, federation: blog.federation, site: blog.site, sources: sources),
            ProfileRoutes(accounts: blog.accounts, pictures: blog.pictures, pushTokens: pushTokens, limits: limits),
            RelationRoutes(timelines: blog.timelines, relationships: blog.relationships),
            TrendRoutes(timelines: blog.timelines, relationships: blog.relationships, previews: blog.previews),
            SearchRoutes(accounts: blog.accounts, timelines: blog.timelines, clock: blog.clock, resolver: resolver),
            AccountRoutes(
                accounts: blog.accounts, timelines: blog.timelines, moderation: blog.moderation,
                federation: blog.federation, pager: pager),
            SignUpRoutes(accounts: blog.accounts, sessions: blog.sessions, clock: blog.clock, passwords: passwords),
            StatusRoutes(
                accounts: blog.accounts, posts: blog.posts, timelines: blog.timelines, view: blog.view, drafts: drafts),
            ThreadRoutes(
                timelines: blog.timelines, unread: blog.notifications.unread, federation: blog.federation,
                clock: blog.clock),
            QuoteRoutes(accounts: blog.accounts, posts: blog.posts, timelines: blog.timelines, pager: pager),
            EmbeddingRoutes(timelines: blog.timelines, site: blog.site),
            PollRoutes(posts: blog.posts, timelines: blog.timelines),
            ScheduledStatusRoutes(posts: blog.posts, view: blog.view),
            ConversationRoutes(timelines: blog.timelines),
            TimelineRoutes(
                timelines: blog.timelines, relationships: blog.relationships, previews: blog.previews,
                clock: blog.clock, pager: pager),
            ListRoutes(accounts: blog.accounts, relationships: blog.relationships, pager: pager),
            GroupRoutes(groups: blog.groups, news: blog.notifications.groups, view: blog.view, pager: pager),
            FilterRoutes(timelines: blog.timelines, clock: blog.clock),
            FeaturedRoutes(
                accounts: blog.accounts, timelines: blog.timelines, relationships: blog.relationships,
                clock: blog.clock),
            CollectionRoutes(accounts: blog.accounts, relationships: blog.relationships),
            AdminAccountRoutes(
                accounts: blog.accounts, moderation: blog.moderation, decisions: blog.decisions, spam: blog.spam,
                site: blog.site),
            AdminReportRoutes(accounts: blog.accounts, moderation: blog.moderation),
            AdminDomainRoutes(federationAdmin: blog.federationAdmin),
            AdminSiteRoutes(accounts: blog.accounts, clock: blog.clock),
            MediaRoutes(sessions: blog.sessions, posts: blog.posts, pictures: blog.pictures, limits: limits),
            AvatarRoutes(cacheBytes: caches.avatars),
            StreamingRoutes(
                sessions: blog.sessions, relationships: blog.relationships, access: blog.access, streams: streams,
                openRequests: openRequests, heartbeat: heartbeat),
            NotificationPolicyRoutes(notifications: blog.notifications),
            NotificationRoutes(accounts: blog.accounts, notifications: blog.notifications),
            MarkerRoutes(notifications: blog.notifications),
            OAuthRoutes(accounts: blog.accounts, sessions: blog.sessions, secrets: blog.secrets, clock: blog.clock),
            PushRoutes(
                notifications: blog.notifications, secrets: blog.secrets, subscriber: subscriber,
                pushTokens: pushTokens),
            FollowRequestRoutes(relationships: blog.relationships),
            KeyRoutes(sessions: blog.sessions, passwords: passwords),
        ]
        let authorizer = Authorizer(sessions: blog.sessions, limits: limits)
        var routes = APIRoutes(authorizer: authorizer, cache: cache, sources: sources)
        for area in areas { area.add(to: &routes) }
        self.routes = routes.table
    }
}
