import BlogActions
import BlogModel
import BlogStore
import Localization
import Timeouts
import TupleSpace

/// Keeps this server's `PlaceRecord` true.
actor OwnPlace {
    private static let formerFolders = 4

    private let site: SiteService
    private let store: any SiteBackups
    /// The record as it should be, and as the cluster has it.
    private var record: PlaceRecord?
    private var stored: PlaceRecord?
    private var isStoring = false
    /// A disk that hangs gets no second request.
    private var looking: Task<PlaceSurvey, any Error>?
    private var last: (history: SiteHistory, survey: PlaceSurvey, time: ContinuousClock.Instant)?
    /// The backup that this server began last.
    private var making: String?

    init(site: SiteService, store: any SiteBackups) { (self.site, self.store) = (site, store) }

    static func owner(_ member: String, _ history: SiteHistory) -> String { "\(member) \(history)" }

    func noteMaking(_ name: String) { making = name }

    // MARK: - Looking

    /// Looks at the place, and records what is there.
    /// - Parameter age: an earlier result is good enough for so long.
    func survey(
        _ history: SiteHistory, upTo age: Duration = .zero, within timeout: Duration
    ) async throws -> PlaceSurvey {
        if let last, last.history == history, .now - last.time < age { return last.survey }
        let task = looking ?? Task { try await look(history) }
        looking = task
        return try await store.answer(within: timeout) { try await task.value }
    }

    /// The same after a change, which a look that is in progress may have missed.
    func surveyAgain(_ history: SiteHistory, within timeout: Duration) async {
        _ = await looking?.result(within: timeout)
        last = nil
        _ = try? await survey(history, within: timeout)
    }

    private func look(_ history: SiteHistory) async throws -> PlaceSurvey {
        defer { looking = nil }
        let survey = try await store.survey(history)
        last = (history, survey, .now)
        // A wrong clock may have dated a backup ahead.
        let newest = survey.backups.last { $0.time <= site.clock.now + .hours(1) }
        let making = making
        try await update(history) { record in
            if let name = record.newest, !survey.backups.contains(where: { $0.name == name }),
                newest?.time ?? .epoch <= record.time
            {
                store.warn("the last backup, \(record.place)/\(name), is gone: see /admin/backups")
            }
            if let newest, newest.name != record.newest, newest.time >= record.time {
                record.backupError = nil
                // The server that has made it reports its trial.
                if newest.kind == .nightly || newest.kind == .byHand { record.trialError = nil }
            }
            // The same holds for its rotation. This server's own verdict must not vanish during each of its trials.
            if let newest, newest.kind != nil, newest.name != record.newest, newest.name != making {
                record.keptReason = nil
            }
            if survey.isPublic, !record.isPublic { store.warn("\(store.place): \(BackupHealth.publicBucket)") }
            record.isPublic = survey.isPublic
            record.isEmptied = newest == nil && (record.isEmptied || record.newest != nil)
            (record.newest, record.time) = (newest?.name, newest?.time ?? .epoch)
            record.isOnDataDisk = survey.isOnDataDisk
            if newest != nil { record.mountPoint = record.mountPoint ?? survey.mountPoint }
        }
        if let saved = try await site.lastBackup(), saved.place == nil,
            saved.machine == store.machine ? await store.isGone(saved) : saved.time < history.began,
            try await site.noteLoss(of: saved)
        {
            store.warn("the last backup, \(saved.file) on \(saved.machine), is gone: see /admin/backups")
        }
        return survey
    }

    // MARK: - The record

    /// Changes the record. If the cluster does not take it now, a later call stores it.
    @discardableResult
    func update(_ history: SiteHistory, _ change: (inout PlaceRecord) -> Void = { _ in }) async throws -> PlaceRecord {
        let owner = Self.owner(store.members[store.serverName] ?? "", history)
        if record?.owner != owner {
            let found = try await site.placeRecords().first { $0.server == store.serverName }
            if record?.owner != owner { (record, stored) = (successor(of: found, owner), found) }
        }
        var new = record ?? successor(of: nil, owner)
        change(&new)
        record = new
        guard !isStoring else { return new }
        isStoring = true
        defer { isStoring = false }
        // Most sites without a named place have no backups there.
        guard stored != nil || store.isNamed || new.newest ?? new.backupError ?? new.logError != nil else { return new }
        do {
            while let record, record != stored {
                try await site.remember(record)
                stored = record
            }
        } catch { site.log.record(error, failingTo: "store the state of the backups") }
        return new
    }

    private func successor(of found: PlaceRecord?, _ owner: String) -> PlaceRecord {
        var new = PlaceRecord(server: store.serverName, owner: owner, place: store.place)
        // The same server may have begun a new history.
        if let found, found.owner.prefix(while: { $0 != " " }) == owner.prefix(while: { $0 != " " }) {
            if found.place == new.place { (new.mountPoint, new.tried) = (found.mountPoint, found.tried) }
            if found.place == new.place, found.owner == owner { new = found }
            let former = found.formerFolders + (found.mountPoint == nil ? [] : [found.place])
            new.formerFolders = Array(former.filter { $0 != store.place }.suffix(Self.formerFolders))
        }
        new.machine = store.machine
        return new
    }
}

extension SiteBackups {
    /// Reads from the place, which may hang.
    func answer<Found: Sendable>(
        within timeout: Duration, _ body: @escaping @Sendable () async throws -> Found
    ) async throws -> Found {
        let found: Found?
        do { found = try await Task(operation: body).value(within: timeout) } catch {
            if error is Failure { throw error }
            throw BlogError(.outOfOrder, "The backups in \(place) cannot be read: \("\(error)")")
        }
        try Task.checkCancellation()
        guard let found else { throw BlogError(.outOfOrder, "\(place) does not answer") }
        return found
    }
}
