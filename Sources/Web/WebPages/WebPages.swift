import HTTPServer
import Microblog

/// The web pages of members and visitors. The server renders them, and they work without JavaScript.
///
/// This type only makes the areas, and answers no request. An area is a class that adds the routes of a few related
/// pages. Its initializer names every service and shared part that it uses, so it can reach nothing else.
package struct WebPages {
    private let microblog: Microblog
    private let parts: PageParts

    package init(microblog: Microblog, parts: PageParts) {
        self.microblog = microblog
        self.parts = parts
    }

    /// Makes the areas. Their routes keep them alive.
    package func makeRoutes() -> Routes {
        var routes = Routes(.page)
        addTimelines(to: &routes)
        addPeople(to: &routes)
        addLists(to: &routes)
        // The first route that matches answers, and `/@:user/:id` also matches the pages of a person above.
        addThreads(to: &routes)
        addPosting(to: &routes)
        addNotifications(to: &routes)
        addSearch(to: &routes)
        addSettings(to: &routes)
        addSignIn(to: &routes)
        addModeration(to: &routes)
        addSite(to: &routes)
        return routes
    }

    private func addTimelines(to routes: inout Routes) {
        let feeds = FeedRoutes(
            accounts: microblog.accounts, clock: microblog.clock, site: microblog.site, timelines: microblog.timelines,
            webSessions: parts.webSessions)
        feeds.addRoutes(to: &routes)
        TimelinePages(
            accounts: microblog.accounts, blogView: microblog.view, site: microblog.site,
            timelines: microblog.timelines, cluster: parts.cluster, positions: parts.positions, viewers: parts.viewers,
            formReaders: parts.postForms.readers,
            frames: parts.frames, feeds: feeds, peopleLists: parts.peopleLists, personViews: parts.personViews,
            postLists: parts.postLists, remoteUsers: parts.remoteUsers, siteSummary: parts.siteSummary,
            timelineViews: parts.timelineViews, cacheBytes: parts.caches.responses
        ).addRoutes(to: &routes)
        let newcomerSteps = NewcomerSteps(
            accounts: microblog.accounts, clock: microblog.clock, mail: microblog.mail,
            relationships: microblog.relationships, secondFactors: microblog.sessions.secondFactors,
            timelines: microblog.timelines, forms: parts.forms, flash: parts.flash, peopleLists: parts.peopleLists)
        newcomerSteps.addRoutes(to: &routes)
        HomePages(
            accounts: microblog.accounts, clock: microblog.clock, notifications: microblog.notifications,
            webSessions: parts.webSessions, viewers: parts.viewers, formReaders: parts.postForms.readers,
            forms: parts.forms, newcomerSteps: newcomerSteps,
            timelineViews: parts.timelineViews
        ).addRoutes(to: &routes)
        FederatedTimelinePages(
            timelines: microblog.timelines, viewers: parts.viewers, frames: parts.frames, postLists: parts.postLists
        ).addRoutes(to: &routes)
    }

    private func addPeople(to routes: inout Routes) {
        FollowPages(
            accounts: microblog.accounts, timelines: microblog.timelines, viewers: parts.viewers, frames: parts.frames,
            peopleLists: parts.peopleLists
        ).addRoutes(to: &routes)
        RelationRoutes(
            accounts: microblog.accounts, clock: microblog.clock, relationships: microblog.relationships,
            forms: parts.forms
        ).addRoutes(to: &routes)
        HiddenPeoplePages(
            clock: microblog.clock, relationships: microblog.relationships, timelines: microblog.timelines,
            viewers: parts.viewers, forms: parts.forms, peopleLists: parts.peopleLists,
            settingsFrames: parts.settingsFrames
        ).addRoutes(to: &routes)
        FollowRequestPages(
            accounts: microblog.accounts, notifications: microblog.notifications,
            relationships: microblog.relationships, viewers: parts.viewers, frames: parts.frames, forms: parts.forms,
            flash: parts.flash, peopleLists: parts.peopleLists
        ).addRoutes(to: &routes)
    }

    private func addLists(to routes: inout Routes) {
        ListPages(
            clock: microblog.clock, relationships: microblog.relationships, viewers: parts.viewers,
            frames: parts.frames, forms: parts.forms, timelineViews: parts.timelineViews
        ).addRoutes(to: &routes)
        ListMemberPages(
            accounts: microblog.accounts, relationships: microblog.relationships, timelines: microblog.timelines,
            viewers: parts.viewers, frames: parts.frames, forms: parts.forms, peopleLists: parts.peopleLists
        ).addRoutes(to: &routes)
        CollectionIndexPages(
            accounts: microblog.accounts, clock: microblog.clock, relationships: microblog.relationships,
            viewers: parts.viewers, frames: parts.frames, forms: parts.forms
        ).addRoutes(to: &routes)
        CollectionPages(
            accounts: microblog.accounts, relationships: microblog.relationships, viewers: parts.viewers,
            frames: parts.frames, forms: parts.forms, peopleLists: parts.peopleLists
        ).addRoutes(to: &routes)
        CollectionEditingPages(
            accounts: microblog.accounts, relationships: microblog.relationships, timelines: microblog.timelines,
            viewers: parts.viewers, frames: parts.frames, forms: parts.forms, flash: parts.flash,
            peopleLists: parts.peopleLists
        ).addRoutes(to: &routes)
    }

    private func addThreads(to routes: inout Routes) {
        let oldLinkRoutes = OldLinkRoutes(
            oldLinks: microblog.oldLinks, timelines: microblog.timelines, viewers: parts.viewers)
        oldLinkRoutes.addRoutes(to: &routes)
        ThreadPages(
            accounts: microblog.accounts, timelines: microblog.timelines,
            unread: microblog.notifications.unread, viewers: parts.viewers, frames: parts.frames,
            oldLinkRoutes: oldLinkRoutes, postForms: parts.postForms, postLists: parts.postLists,
            remoteUsers: parts.remoteUsers
        ).addRoutes(to: &routes)
        EmbeddingPages(
            clock: microblog.clock, site: microblog.site, timelines: microblog.timelines, viewers: parts.viewers,
            frames: parts.frames
        ).addRoutes(to: &routes)
        MarkRoutes(
            accounts: microblog.accounts, posts: microblog.posts, relationships: microblog.relationships,
            forms: parts.forms
        ).addRoutes(to: &routes)
        PostPeoplePages(
            timelines: microblog.timelines, viewers: parts.viewers, frames: parts.frames, forms: parts.forms,
            peopleLists: parts.peopleLists
        ).addRoutes(to: &routes)
        QuotePages(
            posts: microblog.posts, timelines: microblog.timelines, viewers: parts.viewers, forms: parts.forms,
            timelineViews: parts.timelineViews
        ).addRoutes(to: &routes)
        PollRoutes(posts: microblog.posts, forms: parts.forms).addRoutes(to: &routes)
    }

    private func addPosting(to routes: inout Routes) {
        let attachments = FormAttachments(pictures: microblog.pictures, limits: parts.limits)
        let refusedPosts = RefusedPosts(
            timelines: microblog.timelines, frames: parts.frames, postForms: parts.postForms)
        PostingRoutes(
            accounts: microblog.accounts, clock: microblog.clock, posts: microblog.posts, store: microblog.store,
            timelines: microblog.timelines, positions: parts.positions, webSessions: parts.webSessions,
            viewers: parts.viewers, flash: parts.flash, attachments: attachments,
            messageRecipients: parts.messageRecipients, postForms: parts.postForms, refusedPosts: refusedPosts
        ).addRoutes(to: &routes)
        ComposePages(
            timelines: microblog.timelines, viewers: parts.viewers, frames: parts.frames, postForms: parts.postForms
        ).addRoutes(to: &routes)
        NameSuggestionRoutes(
            clock: microblog.clock, pictures: microblog.pictures, timelines: microblog.timelines,
            viewers: parts.viewers
        ).addRoutes(to: &routes)
        UploadRoutes(
            pictures: microblog.pictures, limits: parts.limits, webSessions: parts.webSessions,
            attachments: attachments
        ).addRoutes(to: &routes)
        ScheduledPostPages(
            accounts: microblog.accounts, clock: microblog.clock, pictures: microblog.pictures, posts: microblog.posts,
            viewers: parts.viewers, frames: parts.frames, forms: parts.forms, formReaders: parts.postForms.readers
        ).addRoutes(to: &routes)
        ReadersRoutes(forms: parts.forms, formReaders: parts.postForms.readers).addRoutes(to: &routes)
        SharingRoutes().addRoutes(to: &routes)
        EditingPages(
            accounts: microblog.accounts, clock: microblog.clock, pictures: microblog.pictures, posts: microblog.posts,
            timelines: microblog.timelines, webSessions: parts.webSessions, viewers: parts.viewers,
            formReaders: parts.postForms.readers,
            frames: parts.frames, forms: parts.forms, attachments: attachments
        ).addRoutes(to: &routes)
        DeletionPages(
            posts: microblog.posts, timelines: microblog.timelines, viewers: parts.viewers, frames: parts.frames,
            forms: parts.forms, flash: parts.flash
        ).addRoutes(to: &routes)
    }

    private func addNotifications(to routes: inout Routes) {
        NotificationPages(
            clock: microblog.clock, decisions: microblog.decisions, notifications: microblog.notifications,
            relationships: microblog.relationships, timelines: microblog.timelines, viewers: parts.viewers,
            frames: parts.frames, forms: parts.forms, flash: parts.flash, peopleLists: parts.peopleLists,
            postForms: parts.postForms, postLists: parts.postLists
        ).addRoutes(to: &routes)
        MessagePages(
            accounts: microblog.accounts, clock: microblog.clock, relationships: microblog.relationships,
            timelines: microblog.timelines, viewers: parts.viewers, formReaders: parts.postForms.readers,
            frames: parts.frames, forms: parts.forms,
            flash: parts.flash, messageRecipients: parts.messageRecipients, remoteUsers: parts.remoteUsers
        ).addRoutes(to: &routes)
        LiveRoutes(
            access: microblog.access, accounts: microblog.accounts, announcements: microblog.announcements,
            blogView: microblog.view, moderation: microblog.moderation, sessions: microblog.sessions,
            timelines: microblog.timelines, tuples: parts.tuples, viewers: parts.viewers, frames: parts.frames
        ).addRoutes(to: &routes)
        OfflinePages(accounts: microblog.accounts, frames: parts.frames).addRoutes(to: &routes)
    }

    private func addSearch(to routes: inout Routes) {
        ExplorePages(
            clock: microblog.clock, previews: microblog.previews, timelines: microblog.timelines,
            viewers: parts.viewers, frames: parts.frames, peopleLists: parts.peopleLists
        ).addRoutes(to: &routes)
        let addressSearch = AddressSearch(
            accounts: microblog.accounts, federation: microblog.federation, timelines: microblog.timelines)
        SearchPages(
            clock: microblog.clock, timelines: microblog.timelines, limits: parts.limits, viewers: parts.viewers,
            frames: parts.frames, addressSearch: addressSearch, peopleLists: parts.peopleLists,
            postLists: parts.postLists
        ).addRoutes(to: &routes)
    }

    private func addSettings(to routes: inout Routes) {
        ProfilePages(
            accounts: microblog.accounts, pictures: microblog.pictures, limits: parts.limits,
            webSessions: parts.webSessions, viewers: parts.viewers, forms: parts.forms,
            settingsFrames: parts.settingsFrames
        ).addRoutes(to: &routes)
        AccountPages(
            accounts: microblog.accounts, sessions: microblog.sessions, webSessions: parts.webSessions,
            viewers: parts.viewers, frames: parts.frames, forms: parts.forms, settingsFrames: parts.settingsFrames
        ).addRoutes(to: &routes)
        SecurityPages(
            clock: microblog.clock, sessions: microblog.sessions, site: microblog.site, viewers: parts.viewers,
            frames: parts.frames, forms: parts.forms, flash: parts.flash, settingsFrames: parts.settingsFrames
        ).addRoutes(to: &routes)
        DevicePages(
            clock: microblog.clock, notifications: microblog.notifications, sessions: microblog.sessions,
            webSessions: parts.webSessions, viewers: parts.viewers, forms: parts.forms,
            settingsFrames: parts.settingsFrames
        ).addRoutes(to: &routes)
        MailboxPages(
            mail: microblog.mail, viewers: parts.viewers, frames: parts.frames, forms: parts.forms,
            settingsFrames: parts.settingsFrames
        ).addRoutes(to: &routes)
        UnsubscribePages(mail: microblog.mail, viewers: parts.viewers, frames: parts.frames).addRoutes(to: &routes)
        PreferencePages(
            accounts: microblog.accounts, viewers: parts.viewers, forms: parts.forms,
            settingsFrames: parts.settingsFrames
        ).addRoutes(to: &routes)
        FilterPages(
            clock: microblog.clock, timelines: microblog.timelines, viewers: parts.viewers, forms: parts.forms,
            flash: parts.flash, settingsFrames: parts.settingsFrames
        ).addRoutes(to: &routes)
        OldPostPages(
            autoDeletion: microblog.autoDeletion, clock: microblog.clock, viewers: parts.viewers, frames: parts.frames,
            forms: parts.forms, settingsFrames: parts.settingsFrames
        ).addRoutes(to: &routes)
        OwnDataPages(
            clock: microblog.clock, exports: microblog.exports, imports: microblog.imports,
            sessions: microblog.sessions, tuples: parts.tuples, viewers: parts.viewers, forms: parts.forms,
            settingsFrames: parts.settingsFrames
        ).addRoutes(to: &routes)
        SuspendedDataPages(
            exports: microblog.exports, sessions: microblog.sessions, passwords: parts.passwords,
            webSessions: parts.webSessions, viewers: parts.viewers, frames: parts.frames
        ).addRoutes(to: &routes)
        MovingPages(
            federation: microblog.federation, sessions: microblog.sessions, viewers: parts.viewers,
            frames: parts.frames, forms: parts.forms, flash: parts.flash, remoteUsers: parts.remoteUsers,
            settingsFrames: parts.settingsFrames
        ).addRoutes(to: &routes)
    }

    private func addSignIn(to routes: inout Routes) {
        let secondStep = SecondStepPages(
            sessions: microblog.sessions, passwords: parts.passwords, webSessions: parts.webSessions,
            viewers: parts.viewers, frames: parts.frames, signInForms: parts.signInForms)
        secondStep.addRoutes(to: &routes)
        SignInPages(
            accounts: microblog.accounts, backups: microblog.backups, mail: microblog.mail,
            restoreChoice: microblog.restoreChoice, sessions: microblog.sessions, site: microblog.site,
            passwords: parts.passwords, webSessions: parts.webSessions, viewers: parts.viewers, frames: parts.frames,
            secondStep: secondStep, setupSecret: parts.setupSecret, signInForms: parts.signInForms,
            siteSummary: parts.siteSummary
        ).addRoutes(to: &routes)
        AuthorizationPages(
            secrets: microblog.secrets, sessions: microblog.sessions, viewers: parts.viewers, frames: parts.frames,
            forms: parts.forms
        ).addRoutes(to: &routes)
        NewPasswordPages(
            sessions: microblog.sessions, passwords: parts.passwords, viewers: parts.viewers, frames: parts.frames,
            secondStep: secondStep
        ).addRoutes(to: &routes)
        ForgottenPasswordPages(
            mail: microblog.mail, limits: parts.limits, viewers: parts.viewers, frames: parts.frames
        ).addRoutes(to: &routes)
    }

    private func addModeration(to routes: inout Routes) {
        ReportingPages(
            accounts: microblog.accounts, moderation: microblog.moderation, site: microblog.site,
            timelines: microblog.timelines, viewers: parts.viewers, frames: parts.frames, forms: parts.forms,
            flash: parts.flash
        ).addRoutes(to: &routes)
        AppealPages(
            accounts: microblog.accounts, decisions: microblog.decisions, site: microblog.site,
            passwords: parts.passwords, webSessions: parts.webSessions, viewers: parts.viewers, frames: parts.frames,
            forms: parts.forms, decisionViews: parts.decisionViews, settingsFrames: parts.settingsFrames,
            signInForms: parts.signInForms
        ).addRoutes(to: &routes)
    }

    private func addSite(to routes: inout Routes) {
        LanguageRoutes().addRoutes(to: &routes)
        AboutPages(
            accounts: microblog.accounts, site: microblog.site, viewers: parts.viewers, frames: parts.frames,
            siteSummary: parts.siteSummary
        ).addRoutes(to: &routes)
        AnnouncementPages(
            announcements: microblog.announcements, viewers: parts.viewers, frames: parts.frames, forms: parts.forms,
            announcementViews: parts.announcementViews
        ).addRoutes(to: &routes)
        AppLinkRoutes(viewers: parts.viewers).addRoutes(to: &routes)
        DemoRoutes(demoSample: microblog.demoSample, webSessions: parts.webSessions).addRoutes(to: &routes)
        AssetRoutes(pictures: microblog.pictures, site: microblog.site).addRoutes(to: &routes)
    }
}
