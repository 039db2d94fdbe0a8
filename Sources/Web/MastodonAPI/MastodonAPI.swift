import HTTPServer

/// The Mastodon client API, as far as its clients use it. See docs/programming/mastodon-api.md.
package enum MastodonAPI {
    package static func routes(_ parts: APIParts) -> Routes {
        // The first matching route answers. So areas with fixed paths, such as `accounts/search`, come before the area
        // with `accounts/:id`.
        let areas: [any APIArea] = [
            InstanceRoutes(parts: parts),
            AnnouncementRoutes(parts: parts),
            DiscoveryRoutes(parts: parts),
            ProfileRoutes(parts: parts),
            RelationRoutes(parts: parts),
            TrendRoutes(parts: parts),
            SearchRoutes(parts: parts),
            AccountRoutes(parts: parts),
            SignUpRoutes(parts: parts),
            StatusRoutes(parts: parts),
            ThreadRoutes(parts: parts),
            QuoteRoutes(parts: parts),
            EmbeddingRoutes(parts: parts),
            PollRoutes(parts: parts),
            ScheduledStatusRoutes(parts: parts),
            ConversationRoutes(parts: parts),
            TimelineRoutes(parts: parts),
            ListRoutes(parts: parts),
            GroupRoutes(parts: parts),
            FilterRoutes(parts: parts),
            FeaturedRoutes(parts: parts),
            CollectionRoutes(parts: parts),
            AdminAccountRoutes(parts: parts),
            AdminReportRoutes(parts: parts),
            AdminDomainRoutes(parts: parts),
            AdminSiteRoutes(parts: parts),
            MediaRoutes(parts: parts),
            AvatarRoutes(parts: parts),
            StreamingRoutes(parts: parts),
            NotificationPolicyRoutes(parts: parts),
            NotificationRoutes(parts: parts),
            MarkerRoutes(parts: parts),
            OAuthRoutes(parts: parts),
            PushRoutes(parts: parts),
            FollowRequestRoutes(parts: parts),
            KeyRoutes(parts: parts),
        ]
        var routes = APIRoutes(parts: parts)
        for area in areas { area.add(to: &routes) }
        return routes.table
    }
}
