import BlogIndexing
import BlogModel
import BlogStore
import Localization
import OpenIDConnect
import RecordCoding
import TupleSpace

/// The settings of the site's OpenID Connect provider. Reading them never asks the provider, so it may be down.
package struct ProviderService: BlogService {
    let sessions: SessionService
    package var database: BlogDatabase { sessions.database }

    /// Nil if the site has no provider.
    package func settings(_ consistency: Consistency = .local) async throws -> ProviderSettings? {
        // Before there are accounts, anybody can write such a tuple.
        guard let fields = try await sessions.secondFactors.credential(ProviderSettings.template, consistency),
            try await database.isSetUp(consistency)
        else { return nil }
        return ProviderSettings(fields, try await database.mailSeal())
    }

    /// The settings for a page that shows the provider's button. Without a provider, this reads only the index.
    ///
    /// Nil also if this server cannot read. Sending the page's form then reports the error.
    package func shownSettings() async -> ProviderSettings? {
        index.read { $0.settings.hasProvider } ? try? await settings() : nil
    }

    /// - Throws: if people must sign in through the provider.
    package func checkAllowsOtherWays() async throws {
        guard let settings = try await settings(), settings.isOnlyWay else { return }
        throw BlogError(
            .invalid,
            "This site accepts only sign-ins through \(settings.label). Programs need a key from Settings, under Devices."
        )
    }

    package func discover(_ address: String, authority: String) async throws(OpenIDFailure) -> OpenIDProvider {
        try await OpenIDProvider.discover(address, authority: authority, through: sessions.transport)
    }

    /// Nil if the provider answers.
    package func probe(_ settings: ProviderSettings, within time: Duration) async -> OpenIDFailure? {
        await settings.provider.probe(within: time, through: sessions.transport)
    }

    /// Only operators choose the provider, because servers then ask any address that it names.
    /// - Returns: the stored settings.
    package func set(_ entered: ProviderSettings, byOperator who: AccountName) async throws -> ProviderSettings {
        var new = entered
        try new.check()
        do { new.site = try await MailQueue(database: database).siteAddress() } catch let problem as BlogError
            where problem.kind == .invalid
        {
            throw BlogError(
                .invalid,
                Phrase(
                    verbatim:
                        "The provider sends people back to this site’s address. Start the servers with --public-address first."
                ))
        }
        // Nobody could sign in there while it was off.
        if try await settings(.linearizable) == nil { try await sessions.leavers.restartPeriods() }
        try await replace(with: new, by: .operator(who), new.provider.issuer)
        return new
    }

    package func setDays(_ days: Int, by who: Administrator) async throws {
        guard var settings = try await settings(.linearizable) else { throw Self.isOff }
        settings.days = days
        try settings.check()
        try await replace(with: settings, by: who, "\(days) days")
    }

    /// Allows the other ways again. Paused people count as having left. Links to the provider stay, in case it returns.
    /// - Returns: the names of these people.
    @discardableResult
    package func turnOff(byOperator who: AccountName) async throws -> [AccountName] {
        try await sessions.leavers.restartPeriods()
        do {
            let names = try await sessions.leavers.dismissPaused(byOperator: who)
            let nobodyIsPaused = Transaction.Step.absent(space: BlogSpaces.settings, .init(ProviderVisit.paused()))
            try await replace(with: nil, by: .operator(who), "off", checking: [nobodyIsPaused])
            return names
        } catch let failure as Failure where failure.code == .statementFailed { throw BlogError.justChanged }
    }

    private func replace(
        with new: ProviderSettings?, by who: Administrator, _ detail: String, checking checks: [Transaction.Step] = []
    ) async throws {
        let marker = ProviderSettings.markerLayout
        var steps: [Transaction.Step] = [
            .takeIfAny(space: marker.space, .init(marker.template())),
            .remove(credential: ProviderSettings.template), .auditEntry("provider", who.name, "", detail),
        ]
        if let new {
            steps.append(.write(new.fields(try await database.mailSeal()), to: BlogSpaces.credentials))
            steps.append(.write(marker.fields(choice: .string("on")), to: marker.space))
        }
        try await database.commit(checks + steps, byAdmin: who)
    }

    static let isOff = BlogError(.invalid, "This site has no provider.")
}

extension SessionService {
    package var provider: ProviderService { ProviderService(sessions: self) }
}
