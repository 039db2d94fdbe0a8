import Base64Coding
import BlogIndexing
import BlogModel
import BlogStore
import BlogTimelines
import Localization
import Sodium
import TupleSpace

/// Gives events to calendars: one as a download, or a member's agenda at a secret address.
package struct Calendars: BlogService {
    /// A calendar drops what its address no longer has, so past events stay for a while.
    package static let pastDays = 30

    package let database: BlogDatabase
    let timelines: TimelineService

    package var title: String { index.read { $0.settings.site.name } }

    // MARK: - The address

    /// The secret part of the user's address; nil if they have none.
    package func code(of user: SignedInUser) async throws -> String? { try await code(of: user.name) }

    /// Keeps an address that exists, because a calendar may already have it.
    package func createAddress(as user: SignedInUser) async throws {
        let steps: [Transaction.Step] = [
            .absent(space: BlogSpaces.credentials, .init(CalendarAddress.template(of: user.name))),
            .write(CalendarAddress.newFields(for: user.name), to: BlogSpaces.credentials),
        ]
        try await database.commitUnlessChanged(BlogTransaction(for: user, steps))
    }

    package func revokeAddress(as user: SignedInUser) async throws {
        let removal = Transaction.Step.remove(credential: CalendarAddress.template(of: user.name))
        try await database.commit(BlogTransaction(for: user, [removal]).essential)
    }

    private func code(of name: AccountName) async throws -> String? {
        let stored = try await server.read(
            CalendarAddress.template(of: name), from: BlogSpaces.credentials, timeout: .none, consistency: .local
        ).tuple
        guard let seed = stored.flatMap({ CalendarAddress.seed(in: $0.tuple.fields) }) else { return nil }
        return Base64URL.encode(
            SHA256.authenticationCode(
                of: Array("calendar:\(name):\(seed)".utf8), key: try await database.currentSecret()))
    }

    // MARK: - Files

    /// The agenda behind an address.
    package func events(of name: AccountName, code: String) async throws -> [ShownEvent] {
        // The address may have been revoked at another server.
        try await database.catchUp(.linearizable)
        // A calendar would take an empty list for the truth.
        guard index.isServing else { throw BlogError.reading }
        // Digests are compared, so that the time tells nothing about the right code.
        guard index.read({ $0.accounts.isActive(name) && !$0.settings.isPaused(name) }),
            let right = try await self.code(of: name),
            Secret.digest(code) == Secret.digest(right)
        else { throw BlogError(.notFound, "This calendar address no longer works.") }
        let now = clock.now
        let all = index.read { $0.events.agendas.events(of: name, from: now - .days(Self.pastDays)) }
        let past = all.filter { $0.plan.lastMoment < now }.suffix(EventService.listed)
        let coming = all.filter { $0.plan.lastMoment >= now }.prefix(EventService.listed)
        return try await timelines.statuses((past + coming).map(\.post), for: .member(name)).compactMap(ShownEvent.init)
    }

    /// - Parameters:
    ///   - reader: the person whose answers the events have.
    ///   - url: gives the address of an event's page.
    package func file(of dates: [AgendaDate], for reader: AccountName?, named name: String?, url: (TupleID) -> String)
        -> String
    {
        CalendarFile(name: name, entries: dates.map { entry(of: $0, for: reader, at: url($0.event.id)) }).text
    }

    private func entry(of date: AgendaDate, for reader: AccountName?, at url: String) -> CalendarFile.Entry {
        let (event, plan, post) = (date.event, date.plan, date.event.post)
        let (edits, answer) = index.read { state in
            (
                state.claims.newestEdits(of: event.id, upTo: 1_000).count,
                date.isCalculated ? nil : reader.flatMap { state.polls.vote(in: event.id, by: $0)?.id }
            )
        }
        let changed = max(
            clock.time(of: max(post.edited ?? event.id, answer ?? .zero)), event.plan.corrected ?? .epoch)
        let origin = plan.slot?.origin ?? event.id
        // The number of edits alone would go back with a restore or a new post, and two edits can be in the same second.
        let sequence =
            Int(changed.since(clock.time(of: origin)).wholeSeconds) + edits + (event.plan.corrected == nil ? 0 : 1)
        let group = post.group.flatMap { $0.id == .everybody || $0.title.isEmpty ? nil : "\($0.title): " }
        let reason = plan.reason.isEmpty ? "" : "❌ \(plan.reason)\n\n"
        return CalendarFile.Entry(
            plan: plan, title: (group ?? "") + event.title,
            description: reason + post.details.withoutMarkup(post.shownText),
            isFree: plan.isCancelled || !date.isCalculated && event.answer == .notComing,
            uid: "starling-\(event.status.account.id)-\(origin)" + (plan.slot.map { "-\($0.day)" } ?? ""), url: url,
            changed: changed, sequence: sequence)
    }
}
