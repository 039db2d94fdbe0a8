import HTTPServer

/// The web pages of members and visitors. The server renders them, and they work without JavaScript.
package enum WebPages {
    package static func routes(_ parts: PageParts) -> Routes {
        Routes(areas: [
            // Timelines
            FeedRoutes(parts: parts),
            TimelinePages(parts: parts),
            NewcomerSteps(parts: parts),
            HomePages(parts: parts),
            FederatedTimelinePages(parts: parts),
            // People
            FollowPages(parts: parts),
            RelationRoutes(parts: parts),
            HiddenPeoplePages(parts: parts),
            FollowRequestPages(parts: parts),
            // Lists
            ListPages(parts: parts),
            ListMemberPages(parts: parts),
            CollectionIndexPages(parts: parts),
            CollectionPages(parts: parts),
            CollectionEditingPages(parts: parts),
            // Threads. They follow the people, because `/@:user/:id` also matches the pages of a person.
            OldLinkRoutes(parts: parts),
            ThreadPages(parts: parts),
            EmbeddingPages(parts: parts),
            MarkRoutes(parts: parts),
            PostPeoplePages(parts: parts),
            QuotePages(parts: parts),
            PollRoutes(parts: parts),
            // Posting
            PostingRoutes(parts: parts),
            ComposePages(parts: parts),
            NameSuggestionRoutes(parts: parts),
            UploadRoutes(parts: parts),
            DownloadRoutes(parts: parts),
            ScheduledPostPages(parts: parts),
            ReadersRoutes(parts: parts),
            SharingRoutes(parts: parts),
            EditingPages(parts: parts),
            DeletionPages(parts: parts),
            // Notifications
            NotificationPages(parts: parts),
            MessagePages(parts: parts),
            LiveRoutes(parts: parts),
            OfflinePages(parts: parts),
            // Search
            ExplorePages(parts: parts),
            SearchPages(parts: parts),
            // Settings
            ProfilePages(parts: parts),
            AccountPages(parts: parts),
            SecurityPages(parts: parts),
            DevicePages(parts: parts),
            MailboxPages(parts: parts),
            AddressConfirmationPages(parts: parts),
            UnsubscribePages(parts: parts),
            PreferencePages(parts: parts),
            FilterPages(parts: parts),
            OldPostPages(parts: parts),
            OwnDataPages(parts: parts),
            LockedOutPages(parts: parts),
            MovingPages(parts: parts),
            // Signing in
            SecondStepPages(parts: parts),
            SignInPages(parts: parts),
            SignUpPages(parts: parts),
            IdentityPages(parts: parts),
            ProviderPages(parts: parts),
            ArrivalPages(parts: parts),
            InvitedMemberPages(parts: parts),
            AuthorizationPages(parts: parts),
            NewPasswordPages(parts: parts),
            MailedLinkPages(parts: parts),
            // Moderation
            ReportingPages(parts: parts),
            AppealPages(parts: parts),
            // Site
            LanguageRoutes(parts: parts),
            AboutPages(parts: parts),
            AnnouncementPages(parts: parts),
            AppLinkRoutes(parts: parts),
            DemoRoutes(parts: parts),
            AssetRoutes(parts: parts),
        ])
    }
}
