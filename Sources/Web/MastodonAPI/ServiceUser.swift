import Microblog

/// A type that calls the microblog's services by their short names.
///
/// The pages have a list of their own, because the compiler inlines these accessors only within a module.
protocol ServiceUser: Sendable {
    var microblog: Microblog { get }
}

extension ServiceUser {
    var access: AccessService { microblog.access }
    var accounts: AccountService { microblog.accounts }
    var announcements: AnnouncementService { microblog.announcements }
    var clock: BlogClock { microblog.clock }
    var decisions: DecisionService { microblog.decisions }
    var federation: FederationService { microblog.federation }
    var federationAdmin: FederationAdmin { microblog.federationAdmin }
    var groups: GroupService { microblog.groups }
    var log: FailureLog { microblog.log }
    var moderation: ModerationService { microblog.moderation }
    var notifications: NotificationService { microblog.notifications }
    var pictures: PictureService { microblog.pictures }
    var posts: PostService { microblog.posts }
    var previews: PreviewService { microblog.previews }
    var relationships: RelationshipService { microblog.relationships }
    var secrets: SecretService { microblog.secrets }
    var sessions: SessionService { microblog.sessions }
    var site: SiteService { microblog.site }
    var spam: SpamService { microblog.spam }
    var timelines: TimelineService { microblog.timelines }
    var view: BlogView { microblog.view }
}
