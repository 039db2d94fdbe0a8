import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics
import WebPages

/// The pages that restore a backup on a new server.
struct RestorePages: PageArea {
    /// Before the name of a backup, it chooses the end of that backup's history. No file's name has a slash.
    private static let endPrefix = "latest/"

    let parts: PageParts

    /// Lets the admin of a new server restore a backup instead of making the first account.
    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/setup/restore") { context in
            let (query, viewer) = (try context.query(allowing: "secret"), try await viewers.viewer(context))
            if let waiting = await restoring(viewer) { return waiting }
            if viewer.hasAccounts { return .redirect("/login") }
            return try await restoreForm(context, viewer, Answer(secret: query["secret"] ?? ""))
        }
        routes.on(.post, "/setup/restore") { context in
            let fields = try await Parameters.read(context)
            let viewer = try await viewers.viewer(context, sending: fields)
            let answer = Answer(secret: fields["secret"] ?? "", choice: fields["backup"], until: fields["until"])
            return try await restoreForm(context, viewer, answer)
        }
    }

    /// The fields that a browser has sent.
    private struct Answer {
        var secret: String
        var choice: String?
        var until: String?

        /// False for the form that only asks for the secret.
        var isToOffers: Bool { choice != nil || until != nil }
    }

    /// Shows the offers only to somebody who has the secret. If the answer begins a restore, the response leads to the page that waits for it.
    private func restoreForm(_ context: RequestContext, _ viewer: Viewer, _ answer: Answer) async throws -> Response {
        let secret = answer.secret
        let say = viewer.say
        var form = await frames.form(
            say("Restore a backup"), viewer, action: "/setup/restore", button: say("Restore"),
            fields: [
                .init(
                    name: "secret", label: say("Secret"), value: secret,
                    hint: say("You can find it in this server’s log."))
            ])
        form.links = [
            .init(text: say("Create the admin account"), url: "/setup?secret=\(PercentCoding.encode(secret))")
        ]
        if case .failed(let text) = backups.restoreState { form.problem = text }
        guard !secret.isEmpty else { return .form(form) }
        do {
            try await passwords.check(.founder, context) {
                guard await setupSecret.matches(secret) else {
                    throw BlogError(.notAllowed, "This is not the secret. You can find it in this server’s log.")
                }
            }
            let offers = try await backups.offers(anew: !answer.isToOffers)
            if let offers { show(offers, answer, in: &form, say) }
            if answer.isToOffers { try await beginRestore(answer, among: offers) }
            if backups.restoreState.isBusy { return .redirect("/setup/restore") }
            return offers == nil ? await reading(viewer, secret: secret) : .form(form)
        } catch { return try .refused(form, error) }
    }

    private func beginRestore(_ answer: Answer, among offers: RestoreOffers?) async throws {
        guard let choice = answer.choice, !choice.isEmpty else { throw BlogError(.invalid, "Choose what to restore.") }
        let replays = choice.hasPrefix(Self.endPrefix)
        let name = String(choice.dropFirst(replays ? Self.endPrefix.count : 0))
        var goal = replays ? RestoreGoal.latest : .backup
        if let until = answer.until, !until.isEmpty {
            guard let time = RestoreGoal(until: until) else {
                throw BlogError(.invalid, "Write the time like this: 2027-01-31 19:30")
            }
            goal = time
            try check(goal, of: name, among: offers?.all ?? [])
        }
        try await backups.beginRestore(of: name, to: goal)
    }

    /// Refuses a time at once that the restore would refuse only after it has read the backups.
    private func check(_ goal: RestoreGoal, of name: String, among offers: [RestoreOffer]) throws {
        guard case .time(let time) = goal, let chosen = offers.first(where: { $0.backups.contains(name) }) else {
            return
        }
        let names = offers.filter { $0.history.isOfSameSite(as: chosen.history) }.flatMap(\.backups)
        // Only the names that servers give tell when a backup was made.
        let first = names.map { SavedBackup.time(ofName: $0) ?? .epoch }.min() ?? .epoch
        guard time < first || time > chosen.time else { return }
        let (from, to) = (Decision.text(ofTime: first + .seconds(59)), Decision.text(ofTime: chosen.time))
        throw BlogError(.invalid, "Choose a time between \(from) and \(to).")
    }

    private func show(_ offers: RestoreOffers, _ answer: Answer, in form: inout FormPage, _ say: Language) {
        guard !offers.all.isEmpty else {
            (form.paragraphs, form.button) = ([say("There is no backup in \(backups.store?.place ?? "")")], nil)
            return
        }
        form.paragraphs = [
            say(
                "Everything will be as it was at the time that you choose, and people stay signed in. What is on this server now will be lost."
            )
        ]
        if let explanation = offers.explanation { form.paragraphs.append(say(explanation)) }
        let chosen = answer.choice ?? offers.choice.flatMap(Self.value)
        form.cards = OptionCards(
            name: "backup", legend: say("Backup"), options: offers.all.map { card($0, chosen: chosen, say) })
        form.hidden.append(.init(name: "secret", value: answer.secret))
        let hint = say(
            "Only to undo a mistake. Later suspensions, deletions of posts and changes of passwords still hold.")
        form.fields = [
            .init(
                name: "until", label: say("Go back to this minute (UTC)"), type: "datetime-local",
                value: answer.until ?? "", hint: hint, isRequired: false)
        ]
    }

    private static func value(of offer: RestoreOffer) -> String? { offer.backups.first.map { endPrefix + $0 } }

    private func card(_ offer: RestoreOffer, chosen: String?, _ say: Language) -> OptionCards.Card {
        let value = Self.value(of: offer)
        var card = OptionCards.Card(value: value, title: say(offer.title), lines: offer.lines.map { say($0) })
        card.quotation = offer.site?.lastPost?.text
        guard value != nil else { return card }
        card.isChosen = value == chosen
        card.variants = .init(summary: say("Go back to one of its backups"), values: offer.backups, chosen: chosen)
        return card
    }

    /// The page that waits for the offers.
    private func reading(_ viewer: Viewer, secret: String) async -> Response {
        let say = viewer.say
        var form = await frames.form(say("The backups are being read"), viewer, action: "/setup/restore", button: nil)
        form.paragraphs = [say("This page will continue by itself. A large site takes a few minutes.")]
        var response = Response.form(form)
        response.headers[.refresh] = "1; url=/setup/restore?secret=\(PercentCoding.encode(secret))"
        return response
    }

    /// The page that waits for the end of a restore; nil if there is none.
    private func restoring(_ viewer: Viewer) async -> Response? {
        let say = viewer.say
        let next: String
        switch backups.restoreState {
        case .none, .failed: return nil
        case .working: next = "3"
        // By then, the server has started again.
        case .restarting: next = "12; url=/login"
        }
        var form = await frames.form(say("The backup is being restored"), viewer, action: "/setup/restore", button: nil)
        form.paragraphs = [
            say("This page will continue by itself. A large site takes a few minutes."),
            say("If the site federates, federation is paused afterwards. Resume it on the page /admin/federation."),
        ]
        var response = Response.form(form)
        response.headers[.refresh] = next
        return response
    }
}
