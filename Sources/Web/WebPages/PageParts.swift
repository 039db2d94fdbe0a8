import ClusterStatus
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleAPI

/// The parts that several areas of the pages share. A gateway makes each of them once.
///
/// Only the code that makes the areas uses this type. An area gets the single parts that it needs.
package final class PageParts: Sendable {
    package let cluster: any ClusterView
    let positions: LatestPosition
    package let limits: RequestLimits
    package let webSessions: WebSessions
    package let passwords: PasswordGuard
    package let tuples: TupleRoutes
    let caches: CacheSizes

    // Each part uses only those above it.
    package let announcementViews: AnnouncementViews
    package let guide: FirstStepsGuide
    package let frames: Frames
    package let flash: FlashCookies
    package let viewers: Viewers
    package let forms: Forms
    let siteSummary: SiteSummary
    package let errorPages: ErrorPages
    let settingsFrames: SettingsFrames
    let postLists: PostLists
    package let timelineViews: TimelineViews
    let remoteUsers: RemoteUsers
    let personViews: PersonViews
    let peopleLists: PeopleLists
    package let postForms: PostForms
    let messageRecipients: MessageRecipients
    let signInForms: SignInForms
    package let setupSecret: SetupSecret
    package let decisionViews: DecisionViews

    package init(
        microblog: Microblog, cluster: any ClusterView, positions: LatestPosition, limits: RequestLimits,
        webSessions: WebSessions, passwords: PasswordGuard, tuples: TupleRoutes, setupSecret ownSecret: String,
        caches: CacheSizes
    ) {
        self.cluster = cluster
        self.positions = positions
        self.limits = limits
        self.webSessions = webSessions
        self.passwords = passwords
        self.tuples = tuples
        self.caches = caches
        announcementViews = AnnouncementViews(
            accounts: microblog.accounts, announcements: microblog.announcements, clock: microblog.clock)
        guide = FirstStepsGuide(
            access: microblog.access, announcements: microblog.announcements, backups: microblog.backups,
            clock: microblog.clock, log: microblog.log, mail: microblog.mail, previews: microblog.previews,
            sessions: microblog.sessions, site: microblog.site, cluster: cluster)
        frames = Frames(
            accounts: microblog.accounts, autoDeletion: microblog.autoDeletion, blogView: microblog.view,
            clock: microblog.clock, moderation: microblog.moderation, notifications: microblog.notifications,
            posts: microblog.posts, relationships: microblog.relationships, site: microblog.site,
            timelines: microblog.timelines, cluster: cluster, announcementViews: announcementViews, guide: guide)
        flash = FlashCookies(webSessions: webSessions)
        viewers = Viewers(
            access: microblog.access, accounts: microblog.accounts, blogView: microblog.view,
            federation: microblog.federation, pictures: microblog.pictures, site: microblog.site,
            webSessions: webSessions, flash: flash)
        forms = Forms(
            sessions: microblog.sessions, passwords: passwords, webSessions: webSessions, viewers: viewers,
            frames: frames, flash: flash)
        siteSummary = SiteSummary(site: microblog.site, cluster: cluster)
        errorPages = ErrorPages(blogView: microblog.view, cluster: cluster, viewers: viewers, frames: frames)
        settingsFrames = SettingsFrames(mail: microblog.mail, frames: frames)
        postLists = PostLists(
            clock: microblog.clock, relationships: microblog.relationships, timelines: microblog.timelines,
            cacheBytes: caches.renderedPosts)
        timelineViews = TimelineViews(
            relationships: microblog.relationships, timelines: microblog.timelines, frames: frames,
            postLists: postLists)
        remoteUsers = RemoteUsers(
            accounts: microblog.accounts, clock: microblog.clock, federation: microblog.federation,
            outbox: microblog.outbox, timelines: microblog.timelines)
        personViews = PersonViews(
            accounts: microblog.accounts, pictures: microblog.pictures, relationships: microblog.relationships,
            remoteUsers: remoteUsers)
        peopleLists = PeopleLists(
            clock: microblog.clock, relationships: microblog.relationships, timelines: microblog.timelines)
        postForms = PostForms(
            accounts: microblog.accounts, clock: microblog.clock, groups: microblog.groups, posts: microblog.posts,
            site: microblog.site)
        messageRecipients = MessageRecipients(
            accounts: microblog.accounts, federation: microblog.federation, timelines: microblog.timelines)
        signInForms = SignInForms(
            access: microblog.access, accounts: microblog.accounts, mail: microblog.mail, sessions: microblog.sessions,
            site: microblog.site, frames: frames)
        setupSecret = SetupSecret(accounts: microblog.accounts, ownSecret: ownSecret)
        decisionViews = DecisionViews(clock: microblog.clock, timelines: microblog.timelines)
    }
}
