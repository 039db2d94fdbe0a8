import OpenIDConnect
import Blobs
import BlogIndexing
import BlogStore
import Federation
import Foundation
import IndexRuntime
import Pictures
import Semaphores
import TupleSpace

/// The microblog at one server: accounts, posts and what people do with them, over a tuplespace. Its data is in tuples, and tuples that must change
/// together do so in one transaction.
package final class Microblog: Sendable {
    let database: BlogDatabase
    package let pictures: PictureService
    package let sessions: SessionService
    package let timelines: TimelineService
    package let posts: PostService
    package let relationships: RelationshipService
    package let accounts: AccountService
    package let moderation: ModerationService
    package let notifications: NotificationService
    package let pushTokenKey: PushTokenKey
    package let federation: FederationService
    package let inbox: InboxService
    package let outbox: OutboxService
    package let federationAdmin: FederationAdmin
    package let federationKeys: FederationKeys
    package var keyHandovers: KeyHandoverService { KeyHandoverService(database: database) }
    let federationMaintenance: FederationMaintenance
    package let decisions: DecisionService
    package var blocklists: BlocklistService { BlocklistService(database: database, federationAdmin: federationAdmin) }
    package var spam: SpamService {
        SpamService(database: database, posts: posts, decisions: decisions, federationAdmin: federationAdmin)
    }
    package let previews: PreviewService
    private let converter: VideoConverter?
    private let screen: PostScreen?
    package let mail: MailService
    package let site: SiteService
    package let backups: BackupService
    /// Both are nil without a place for backups.
    package let logCopy: LogCopyService?
    package let backupMaker: BackupMaker?
    package let problems: ProblemService
    package let restoring: RestoreService
    package let restoreChoice: RestoreChoice
    let trustedTime: TrustedTime
    let blobDeletion = BlobDeletionWindow()
    package let exports: ExportService
    package let imports: ImportService

    package var view: BlogView { BlogView(database: database) }
    package var auditLog: AuditLog { AuditLog(database: database) }
    package var secrets: SecretService { SecretService(database: database, federationKeys: federationKeys) }
    package var access: AccessService { AccessService(database: database) }
    package var programAccess: ProgramAccess { ProgramAccess(database: database) }
    package var announcements: AnnouncementService { AnnouncementService(database: database) }
    package var autoDeletion: AutoDeletionService { AutoDeletionService(database: database) }
    package var groups: GroupService { GroupService(database: database) }
    package var events: EventService { EventService(database: database, posts: posts) }
    package var oldLinks: OldLinks { OldLinks(database: database) }
    package var demoAccounts: DemoAccounts { DemoAccounts(database: database) }
    package var demoSample: SampleService {
        SampleService(
            database: database, demoAccounts: demoAccounts, pictures: pictures, timelines: timelines, posts: posts,
            relationships: relationships, groups: groups)
    }

    /// The tuplespace itself, for its other uses, such as the spaces and queues of programs.
    package var store: any SharedTupleStore { database.store }
    /// The cluster's clock. Use it for every time of day, never this machine's clock.
    package var clock: BlogClock { database.clock }
    var index: BlogIndex { database.index }
    package var log: FailureLog { database.log }

    package struct Settings: Sendable {
        /// log2 of scrypt's N: 17 takes 128 MiB and some tenths of a second. Lower only for tests.
        package var passwordRounds = 17
        /// Makes the key that signs requests to other instances. Tests reuse keys, because each takes some tenths of a second.
        package var makeSigningKey: @Sendable () -> SigningKey? = { SigningKey.make() }
        /// The directory for the search index and uploads; nil for a temporary place.
        package var directory: String?
        /// The number of requests that make large responses at the same time.
        package var largeResponses = 1
        /// The largest estimated size of an export.
        package var exportBytes = 1 << 30
        /// Keeps the index in a file; nil for commands, and in most tests.
        package var indexKeeper: IndexKeeper?
        /// Learns whose changes take the index's time; nil for commands, and in most tests.
        package var indexShares: IndexShares?
        /// How long after a start or a gap in its feed readers wait for the index, before they are refused. They wait twice as long for an index
        /// that only lags. Another time only for tests.
        package var viewPatience = Duration.seconds(5)
        /// The newest position at which the store's `find` has read. Without it, each read of posts costs a further query.
        package var foundPosition: (@Sendable () -> Position)?
        /// The server's place for backups; nil for commands, and in most tests.
        package var backups: (any SiteBackups)?
        /// Whether the server refuses everybody but operators and their tokens until the first account exists.
        package var needsAdmin = false
        /// Whether `starling demo` runs this server.
        package var isDemo = false
        /// The data of another cluster, if this server began with it.
        package var restored: RestoredData?
        /// The feature level that all servers of the cluster support; nil while it is unknown.
        package var featureLevel: @Sendable () -> UInt32?
        /// How long an image stays that nothing shows. Shorter only for tests.
        package var looseImageLifetime = TimeSpan.hours(1)
        /// How long somebody can undo the deletion of a post. Shorter only for tests.
        package var undoWindow = TimeSpan.minutes(5)
        /// A server passes its own store. In memory only for tests.
        package var blobs: any BlobStore = BlobsInMemory()
        /// A server passes a processor that reads pictures in a sandbox. In this process only for tests.
        package var pictures = PictureProcessor(.thisProcess(withVips: false))
        /// Nil if this server takes no video and audio.
        package var videos: VideoProcessor?
        /// Tells admins why `videos` is nil.
        package var withoutVideo = VideoObstacle.noProgram
        /// Tells how remote instances reach this server. Commands have no endpoint, and do not federate.
        package var endpoint: @Sendable () async -> FederationEndpoint? = { nil }
        package var mail = MailTransport()
        /// How requests reach the OpenID Connect provider.
        package var provider = OpenIDTransport()
        /// The screen through which this server passes the commands of programs; nil for commands, and in most tests.
        package var screen: PostScreen?
        /// This server's own keys; nil for commands, and if the servers do not encrypt their messages.
        package var serverKeys: SharedCertificate.Keys?
        /// The public keys of the cluster's members.
        package var memberKeys: @Sendable () async -> [[UInt8]] = { [] }
        /// Receives warnings for operators: see `FailureLog`.
        package var log: @Sendable (String) -> Void = { _ in }
        /// Marks a program that never calls `run`, so that its index stays empty. To read that index is a mistake, and this receives its place in the source.
        package var onAbsentIndexRead: (@Sendable (String) -> Void)?

        package init(featureLevel: @escaping @Sendable () -> UInt32?) { self.featureLevel = featureLevel }
    }

    package init(store: any SharedTupleStore, settings: Settings) {
        let directory = settings.directory ?? NSTemporaryDirectory()
        let log = FailureLog(settings.log)
        let upgrade = UpgradeGate(level: settings.featureLevel, patience: settings.viewPatience)
        let database = BlogDatabase(
            store: store,
            index: BlogIndex(
                blobs: settings.blobs, clock: BlogClock(store.clock), keeper: settings.indexKeeper, log: log,
                shares: settings.indexShares, patience: settings.viewPatience, onAbsentRead: settings.onAbsentIndexRead,
                mayDeleteBlobs: { [blobDeletion] in blobDeletion.isOpen }, offers: { upgrade.offers($0) }),
            log: log, foundPosition: settings.foundPosition, upgrade: upgrade)
        let pictures = PictureService(
            database: database, blobs: settings.blobs, processor: settings.pictures, videos: settings.videos,
            withoutVideo: settings.withoutVideo, uploads: UploadSpace(directory: directory),
            looseImageLifetime: settings.looseImageLifetime)
        let sessions = SessionService(
            database: database, passwords: PasswordHasher(cost: .init(rounds: settings.passwordRounds)),
            secondFactors: SecondFactorService(database: database, restoredAt: settings.restored?.time),
            transport: settings.provider)
        let words = SearchIndex(directory: settings.directory, restored: settings.restored?.time, log: log)
        let timelines = TimelineService(
            database: database, words: words, turns: ReadingTurns(large: settings.largeResponses))
        let federation = FederationService(database: database, endpoint: settings.endpoint)
        let posts = PostService(
            database: database, pictures: pictures, timelines: timelines, federation: federation,
            undoWindow: settings.undoWindow)
        let accounts = AccountService(
            database: database, pictures: pictures, sessions: sessions, timelines: timelines,
            needsAdmin: settings.needsAdmin)
        let moderation = ModerationService(
            database: database, pictures: pictures, sessions: sessions, posts: posts, accounts: accounts)
        self.database = database
        screen = settings.screen
        self.pictures = pictures
        self.sessions = sessions
        self.timelines = timelines
        self.posts = posts
        self.accounts = accounts
        self.moderation = moderation
        relationships = RelationshipService(database: database, timelines: timelines)
        notifications = NotificationService(database: database, timelines: timelines, moderation: moderation)
        pushTokenKey = PushTokenKey(database: database, own: settings.serverKeys, members: settings.memberKeys)
        self.federation = federation
        inbox = InboxService(database: database, federation: federation, moderation: moderation)
        outbox = OutboxService(database: database, federation: federation, timelines: timelines)
        federationAdmin = FederationAdmin(
            database: database, accounts: accounts, federation: federation, outbox: outbox)
        federationKeys = FederationKeys(database: database, federation: federation, makeKey: settings.makeSigningKey)
        federationMaintenance = FederationMaintenance(
            database: database, federation: federation, federationAdmin: federationAdmin, keys: federationKeys)
        decisions = DecisionService(database: database, moderation: moderation, federationAdmin: federationAdmin)
        // Imported pictures are processed one at a time. There may be thousands, and uploads must not wait for them.
        let importTurns = FairSemaphore.forPictures(permits: 1, waiting: 10_000)
        previews = PreviewService(database: database, pictures: pictures, turns: importTurns)
        converter = settings.videos.map {
            VideoConverter(pictures: pictures, videos: $0)
        }
        site = SiteService(database: database, accounts: accounts, data: settings.directory)
        mail = MailService(
            database: database, sessions: sessions, notifications: notifications, posts: posts,
            transport: settings.mail,
            restored: settings.restored?.time)
        backups = BackupService(
            database: database, site: site, store: settings.backups, restored: settings.restored?.time)
        logCopy = settings.backups.map { [backups] in LogCopyService(backups: backups, store: $0) }
        backupMaker = logCopy.map(BackupMaker.init)
        problems = ProblemService(
            database: database, site: site, backups: backups, mail: mail, directory: settings.directory,
            key: settings.serverKeys?.secretKey, isDemo: settings.isDemo)
        restoring = RestoreService(
            database: database, sessions: sessions, posts: posts, accounts: accounts, backups: backups,
            data: settings.directory, restored: settings.restored)
        restoreChoice = RestoreChoice(database: database, site: site, restoring: restoring)
        trustedTime = TrustedTime(BlogClock(store.clock), directory: settings.directory, log: log)
        exports = ExportService(
            database: database, pictures: pictures, timelines: timelines, relationships: relationships,
            accounts: accounts, federation: federation, outbox: outbox, mailboxes: mail.addresses,
            memory: ExportMemory(limit: settings.exportBytes))
        imports = ImportService(
            database: database, pictures: pictures, timelines: timelines, posts: posts, relationships: relationships,
            accounts: accounts, federation: federation, site: site, exports: exports,
            uploads: UploadSpace(directory: directory, limits: .init(bytes: 32 << 30, requestsPerPerson: 1)),
            pictureTurns: importTurns)
    }

    /// Runs the index, the search and all background work until the task is cancelled. Work that cannot be undone belongs in `IrreversibleJobs`.
    package func run() async {
        log.setAwaitsLeader(true)
        await withDiscardingTaskGroup { group in
            group.addTask { [self] in
                await index.follow(database.store) { self.log.record($0, failingTo: "update the index") }
            }
            group.addTask { await self.restoreChoice.run() }
            group.addTask { await self.backupMaker?.run() }
            group.addTask { await self.logCopy?.run() }
            group.addTask { await self.runAfterUpgrade() }
            await timelines.words.follow(database.store, index)
        }
    }

    /// The background work that servers before the previous release must not meet: see `UpgradeGate`. New work belongs here.
    private func runAfterUpgrade() async {
        guard await database.upgrade.waitUntilOpen() else { return }
        restoring.deleteLatestStateFile()
        await withDiscardingTaskGroup { group in
            group.addTask { await self.accounts.renewPolicies() }
            group.addTask { await self.relationships.renewFollows() }
            group.addTask { await self.notifications.groups.beginTopicNewsAfterUpgrade() }
            group.addTask { await self.pictures.movePictures() }
            group.addTask { await self.converter?.run() }
            group.addTask { await self.screen?.recordRefusals(in: self.database) }
            group.addTask { await self.posts.endPolls() }
            group.addTask { await self.relationships.endMutes() }
            group.addTask { await IrreversibleJobs(self).run() }
            group.addTask { await self.restoring.finishRestore() }
            group.addTask { await self.mail.run() }
            group.addTask { await self.sessions.leavers.run() }
        }
    }

    /// Saves the last changes beside the backups while a stopping server still answers.
    package func saveBeforeStop() async { await logCopy?.copyBeforeStop() }
}
