import ClusterStatus
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleAPI
import TupleSpace

/// The routes of a few related pages.
package protocol PageArea: PagePart {
    func addRoutes(to routes: inout Routes)
}

/// An area, or a helper of areas. It is a struct with one reference, so it costs nothing to make or to copy.
///
/// A part that several others use adds its accessor to this protocol, at the end of its file.
package protocol PagePart: Sendable {
    var parts: PageParts { get }
}

extension PagePart {
    package var cluster: any ClusterView { parts.cluster }
    package var limits: RequestLimits { parts.limits }
    package var passwords: PasswordGuard { parts.passwords }
    package var positions: LatestPosition { parts.positions }
    package var tuples: TupleRoutes { parts.tuples }
    package var webSessions: WebSessions { parts.webSessions }

    package var access: AccessService { parts.microblog.access }
    package var accounts: AccountService { parts.microblog.accounts }
    package var announcements: AnnouncementService { parts.microblog.announcements }
    package var auditLog: AuditLog { parts.microblog.auditLog }
    package var autoDeletion: AutoDeletionService { parts.microblog.autoDeletion }
    package var backups: BackupService { parts.microblog.backups }
    package var backupMaker: BackupMaker? { parts.microblog.backupMaker }
    package var logCopy: LogCopyService? { parts.microblog.logCopy }
    package var problems: ProblemService { parts.microblog.problems }
    package var blocklists: BlocklistService { parts.microblog.blocklists }
    package var blogView: BlogView { parts.microblog.view }
    package var clock: BlogClock { parts.microblog.clock }
    package var decisions: DecisionService { parts.microblog.decisions }
    package var demoSample: SampleService { parts.microblog.demoSample }
    package var events: EventService { parts.microblog.events }
    package var exports: ExportService { parts.microblog.exports }
    package var federation: FederationService { parts.microblog.federation }
    package var federationAdmin: FederationAdmin { parts.microblog.federationAdmin }
    package var groups: GroupService { parts.microblog.groups }
    package var imports: ImportService { parts.microblog.imports }
    package var log: FailureLog { parts.microblog.log }
    package var mail: MailService { parts.microblog.mail }
    package var moderation: ModerationService { parts.microblog.moderation }
    package var notifications: NotificationService { parts.microblog.notifications }
    package var oldLinks: OldLinks { parts.microblog.oldLinks }
    package var outbox: OutboxService { parts.microblog.outbox }
    package var pictures: PictureService { parts.microblog.pictures }
    package var posts: PostService { parts.microblog.posts }
    package var previews: PreviewService { parts.microblog.previews }
    package var relationships: RelationshipService { parts.microblog.relationships }
    package var restoreChoice: RestoreChoice { parts.microblog.restoreChoice }
    package var restoring: RestoreService { parts.microblog.restoring }
    package var secrets: SecretService { parts.microblog.secrets }
    package var sessions: SessionService { parts.microblog.sessions }
    package var site: SiteService { parts.microblog.site }
    package var spam: SpamService { parts.microblog.spam }
    package var store: any SharedTupleStore { parts.microblog.store }
    package var timelines: TimelineService { parts.microblog.timelines }
}

extension Routes {
    /// If two patterns match a path, the earlier area answers.
    package init(areas: [any PageArea]) {
        self.init(.page)
        for area in areas { area.addRoutes(to: &self) }
    }
}
