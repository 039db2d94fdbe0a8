import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The lines of a post form that name its readers.
struct ReadersView: Encodable, Sendable {
    struct Line: Encodable, Sendable {
        /// The option with which the line is visible; nil if the form has no options.
        var option: String?
        /// The text of that option.
        var label: String
        /// Whether the form begins with another option.
        var isOther: Bool
        var icon: String
        var text: String
    }

    /// See `ShownReaders`.
    var shown = ""
    var lines: [Line] = []
}

/// Names the readers in a post form, and refuses a post that would have others.
///
/// `PostService` decides both times. The form gets a line for each of its options, so it needs no script. If the text
/// changes the readers, the script asks for new lines. Without the script, the form comes back once with them.
struct FormReaders: PagePart {
    private typealias Outcome = Result<Audience, BlogError>
    private static let editOption = "edit"

    let parts: PageParts

    // MARK: - Showing

    /// The same form with its readers. Call this when all other fields are filled.
    /// - Parameter origin: given for a form that was sent. The script copies its lines into a form that may have other
    ///   options, so it gets those of all.
    func added(to form: PostFormView, _ viewer: Viewer, sentTo origin: RequestOrigin? = nil) async -> PostFormView {
        var form = form
        form.offer(groupOptions(of: form, viewer))
        guard let user = viewer.user else { return form }
        let (say, isMessage) = (viewer.say, form.recipients != nil)
        let hasOptions = !isMessage && form.edited == nil
        let offered = origin == nil ? form.audiences.compactMap { AudienceChoice(value: $0.value) } : AudienceChoice.all
        let options = hasOptions ? offered : [AudienceChoice(.people())]
        let chosen = form.audiences.first(where: \.isChosen)?.value
        var (view, shown) = (ReadersView(), ShownReaders())
        for (option, thread) in zip(options, await outcomes(of: form, options, origin, user)) {
            var former: NamedAudience?
            for (index, outcome) in thread.enumerated() {
                var line = ReadersView.Line(
                    option: hasOptions ? option.value : nil, label: "", isOther: hasOptions && option.value != chosen,
                    icon: "warning", text: "")
                switch outcome {
                case .failure(let problem): (line.label, line.text) = (option.label(say), say(problem))
                case .success(let audience):
                    let readers = named(audience, user)
                    guard readers != former else { continue }
                    former = readers
                    shown.add(readers, for: form.edited == nil ? option.value : Self.editOption, isMessage: isMessage)
                    (line.label, line.icon) = (readers.shortLabel(say), readers.icon)
                    line.text = readers.sentence(isMessage: isMessage, say)
                    if audience.isForAllMembers, form.edited == nil, !groups.reachesAllMembers(user) {
                        line.text += " " + say("Only your followers get it on Home.")
                    }
                }
                if index > 0 { line.text = say("Post \(index + 1): \(line.text)") }
                view.lines.append(line)
            }
        }
        view.shown = shown.text
        if form.hasGroups || origin != nil && hasOptions {
            view.lines += GroupOption.lines(chosen: form.chosenGroup, say)
        }
        form.show(view)
        return form
    }

    private func groupOptions(of form: PostFormView, _ viewer: Viewer) -> [GroupOption] {
        guard let user = viewer.user, form.canChooseGroup || form.hasGroups else {
            return form.groups
        }
        let labels = groups.labels(postableBy: user).filter { $0.id != .everybody }
        if form.chosenGroup == nil {
            return parts.groupOptions.result(for: labels, of: user.name, viewer.say) {
                GroupOption.all(labels, keeping: nil, viewer.say)
            }
        }
        return GroupOption.all(labels, keeping: form.chosenGroup, viewer.say)
    }

    /// For each option, the audiences of the form's posts.
    private func outcomes(
        of form: PostFormView, _ options: [AudienceChoice], _ origin: RequestOrigin?, _ user: SignedInUser
    )
        async -> [[Outcome]]
    {
        let recipients = MessageRecipients.words(in: form.recipients?.names ?? "").map { AccountName($0) }
        let first = EnteredPost.mentioning(recipients, in: form.message, isMarkdown: form.isMarkdown)
        let parts = form.parts.filter { !$0.text.isEmpty || !$0.stored.isEmpty }.map(\.text)
        let texts = ([first] + parts).map { origin?.withLocalNames($0, isMarkdown: form.isMarkdown) ?? $0 }
        var draft = Draft(
            message: texts[0], topic: form.topic.isEmpty ? nil : form.topic,
            inReplyTo: form.inReplyTo.flatMap(TupleID.init))
        draft.details.isMarkdown = form.isMarkdown
        draft.quoted = form.quoted.flatMap { TupleID($0.id) }.map { QuotedAddress($0, url: "") }
        do {
            if let id = form.edited.flatMap(TupleID.init) {
                return [[.success(try await posts.audience(afterEditing: id, draft.message, draft.details, as: user))]]
            }
            let choices = options.map(\.audience)
            let outcomes = try await posts.audiences(of: draft, choosing: choices, as: user)
            return try await threads(from: outcomes, of: draft, followedBy: Array(texts.dropFirst()), user)
        } catch {
            let problem = error as? BlogError ?? BlogError(.notReady, "The readers cannot be shown right now.")
            return options.map { _ in [.failure(problem)] }
        }
    }

    /// The later posts of a thread have no parent yet. Each will keep its parent's limits, and the first post's people.
    private func threads(from outcomes: [Outcome], of first: Draft, followedBy parts: [String], _ user: SignedInUser)
        async throws -> [[Outcome]]
    {
        var threads = outcomes.map { [$0] }
        for part in parts {
            let open = threads.indices.compactMap { index in (try? threads[index].last?.get()).map { (index, $0) } }
            var draft = Draft(message: part, topic: open.first?.1.privateTopic?.text ?? first.topic)
            draft.details.isMarkdown = first.details.isMarkdown
            for ((index, _), outcome) in zip(
                open, try await posts.audiences(of: draft, choosing: open.map(\.1), as: user))
            {
                let people = try threads[index][0].get().people
                threads[index].append(outcome.map { $0.naming($0.people + people) })
            }
        }
        return threads
    }

    func named(_ audience: Audience, _ user: SignedInUser) -> NamedAudience {
        let group = audience.group.flatMap { groups.label(of: $0, for: user) }
        return NamedAudience(audience, in: group, by: user.name) { accounts.account(named: $0)?.handle }
    }

    // MARK: - Checking

    /// The audience of a form's next post. The later posts of its thread are checked before the first one is posted.
    /// - Throws: `BlogError.otherReaders` if the form showed others. Forms of earlier releases show none, and pass.
    func confirmedAudience(of draft: Draft, _ entered: EnteredPost, by user: SignedInUser) async throws -> Audience? {
        guard entered.shownReaders != nil || entered.group != nil || !entered.parts.isEmpty else { return nil }
        let parts =
            entered.place == 0
            ? entered.parts.map { entered.origin.withLocalNames($0.text, isMarkdown: entered.isMarkdown) } : []
        let first = try await posts.audience(of: draft, as: user)
        let thread = try await threads(from: [.success(first)], of: draft, followedBy: parts, user)[0].map {
            try $0.get()
        }
        if let group = entered.group {
            guard thread.allSatisfy({ $0.group == group }) else { throw BlogError.noGroup }
            return first
        }
        for (index, audience) in thread.enumerated() {
            let isShown = entered.shownReaders?.include(
                named(audience, user), for: entered.option, isFirst: entered.place + index == 0,
                recipients: entered.recipients)
            if isShown == false { throw BlogError.otherReaders }
        }
        return first
    }

    /// - Throws: `BlogError.otherReaders` if an edit adds a reader whom its form did not show.
    func confirm(_ audience: Audience, ofEditShowing shown: ShownReaders, by user: SignedInUser) throws(BlogError) {
        guard shown.include(named(audience, user), for: Self.editOption, isFirst: true) else { throw .otherReaders }
    }
}

extension PagePart {
    var formReaders: FormReaders { FormReaders(parts: parts) }
}
