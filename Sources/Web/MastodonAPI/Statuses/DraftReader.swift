import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import Sodium
import TupleJSON
import TupleSpace

/// Reads a new or edited post from a request, and fills in the user's defaults.
struct DraftReader: APIPart {
    let parts: APIParts

    func draft(_ call: Call, _ user: SignedInUser) async throws -> Draft {
        let parameters = call.parameters
        let preferences = accounts.preferences(of: user.name)
        let text = try ReturnedText(parameters.text("status") ?? "", quoting: try parameters.id("quoted_status_id"))
        let isMarkdown = try Self.isMarkdown(parameters) || text.isMarkdown
        var draft = Draft(
            message: call.context.origin.withLocalNames(text.words, isMarkdown: isMarkdown),
            topic: parameters["topic"],
            inReplyTo: try parameters.id("in_reply_to_id"))
        (draft.addressesParent, draft.labelledGroup, draft.replacedEvent) = (false, text.group, text.event)
        var isForMembers: Bool?
        if let name = parameters["visibility"], !name.isEmpty {
            guard let visibility = Visibility(rawValue: name) else {
                let names = Visibility.allCases.map(\.rawValue).joined(separator: ", ")
                throw APIError(
                    .unprocessableContent, "invalid",
                    "Validation failed: a post's visibility is \(names), and not '\(name.prefix(32))'")
            }
            draft.visibility = visibility
        } else {
            let visibility = try await posts.defaultVisibility(answering: draft.inReplyTo, as: user)
            if visibility == .private, !preferences.visibility.isClosed {
                // Only the parent makes this a post for followers. It still reaches the parent's author, and keeps the site's default.
                draft.addressesParent = true
                isForMembers = posts.isForMembersByDefault(draft)
            }
            draft.visibility = visibility
        }
        draft.quotePolicy = try parameters.quotePolicy() ?? preferences.quotePolicy
        draft.quoted = try await quoted(call, by: user)
        draft.details = try await details(call, user, event: text.occasion.map { EventPlan($0) })
        let further = text.pictures.filter { id in !draft.details.attachments.contains { $0.id == id } }
        draft.details.attachments += try await pictures.images(further, of: user)
        if text.showsNames, var poll = draft.details.poll {
            poll.showsNames = true
            draft.details.question = .poll(poll)
        }
        for file in text.files where !draft.details.attachments.contains(where: { $0.id == file }) {
            draft.details.attachments.append(try await pdf(file, of: user))
        }
        draft.details.isMarkdown = isMarkdown
        let isLocalOnly = Self.isLocalOnly(parameters) ?? isForMembers ?? posts.isForMembersByDefault(draft)
        draft.choice = draft.choice.keptOnSite(if: text.isLocalOnly || isLocalOnly)
        // The copy of a post for all members stays under its hashtags, and needs no right in their group.
        if text.group == GroupID.everybody.text, draft.visibility != .direct {
            (draft.labelledGroup, draft.choice) = (nil, .members(isListed: draft.visibility != .unlisted))
        }
        try checkMentions(of: draft, call)
        // If there is a warning but no message, the warning is the message.
        if draft.message.allSatisfy(\.isWhitespace), draft.details.attachments.isEmpty, draft.quoted == nil {
            draft.message = draft.details.warning
            draft.details.warning = ""
        }
        if parameters["sensitive"] == nil { draft.details.isSensitive = preferences.isSensitive }
        // Many clients do not send a language. Without a preference, that of the device counts.
        let usual = preferences.language.flatMap(LanguageCodes.code) ?? PostLanguages.first(of: call.entities.languages)
        draft.details.language = draft.details.language ?? PostDetails.language(of: draft.message, usual: usual)
        return draft
    }

    /// A PDF of the post that the app copies.
    private func pdf(_ id: TupleID, of user: SignedInUser) async throws -> AttachedPicture {
        guard let record = try await pictures.image(id), record.owner == user.name, record.label != nil else {
            throw BlogError(.invalid, "The file in the line with 📎 has expired, or is not yours. Remove that line.")
        }
        return AttachedPicture(id, record)
    }

    /// An app may list the ids of the accounts that its user means to mention.
    private func checkMentions(of draft: Draft, _ call: Call) throws {
        guard !call.parameters.all("allowed_mentions").isEmpty else { return }
        let allowed = call.accounts("allowed_mentions", upTo: .max).map(\.name)
        let others = Set(posts.mentioned(in: draft.message, draft.details)).subtracting(allowed).sorted()
        guard let other = others.first else { return }
        let refusal: JSON = [
            "error": .string("Validation failed: the post mentions @\(other), who is not in 'allowed_mentions'"),
            "unexpected_accounts": call.entities.unpaged(others.compactMap { accounts.account(named: $0) }),
        ]
        throw ResponseInstead(.json(refusal, status: .unprocessableContent))
    }

    /// - Parameter event: the one that the app edits or copies.
    func details(_ call: Call, _ user: SignedInUser, event: EventPlan?, replacing old: Poll? = nil) async throws
        -> PostDetails
    {
        var details = PostDetails()
        details.warning = call.parameters.text("spoiler_text") ?? ""
        details.isSensitive = call.parameters.flag("sensitive")
        details.language = call.parameters.language("language")
        if let event {
            try Self.checkOptionsOfEvent(call.parameters)
            details.question = .event(event)
        } else {
            details.question = try poll(call.parameters, replacing: old).map { .poll($0) }
        }
        details.isMarkdown = try Self.isMarkdown(call.parameters)
        details.replyPolicy = try Self.replyPolicy(call.parameters)
        details.application = user.session.kind == .application ? user.session.application : nil
        let attributes = call.parameters.objects("media_attributes") ?? []
        let named = try call.parameters.ids("media_ids")
        // A client that only describes pictures keeps them.
        let ids = named.isEmpty ? attributes.compactMap { $0["id"].flatMap(TupleID.init) } : named
        for picture in attributes {
            guard let id = picture["id"].flatMap(TupleID.init), ids.contains(id) else { continue }
            if let description = picture["description"].map(Parameters.untrimmedText) {
                _ = try await pictures.describe(id, description, as: user)
            }
            if let focus = picture["focus"], !focus.isEmpty {
                try await pictures.focus(id, on: try PictureFocus(focus), as: user)
            }
        }
        if !ids.isEmpty { details.attachments = try await pictures.images(ids, of: user) }
        return details
    }

    /// Reads GoToSocial's `local_only`, or its older opposite `federated`. Nil if the app does not say.
    static func isLocalOnly(_ parameters: Parameters) -> Bool? {
        func flag(_ name: String) -> Bool? { parameters[name].flatMap { $0.isEmpty ? nil : Parameters.isTrue($0) } }
        return flag("local_only") ?? flag("federated").map { !$0 }
    }

    private static func isMarkdown(_ parameters: Parameters) throws(APIError) -> Bool {
        let type = parameters["content_type"] ?? ""
        guard ["", "text/plain", "text/markdown"].contains(type) else {
            throw APIError.invalid("'content_type' is text/plain or text/markdown, and not '\(type.prefix(32))'")
        }
        return type == "text/markdown"
    }

    /// Reads GoToSocial's `interaction_policy`. Nobody approves replies by hand here.
    private static func replyPolicy(_ parameters: Parameters) throws(APIError) -> QuotePolicy {
        let rules = parameters.values.filter { $0.name.hasPrefix("interaction_policy[can_reply]") && !$0.value.isEmpty }
        let people = rules.filter { $0.name.contains("[automatic_approval]") || $0.name.contains("[always]") }.map(
            \.value)
        guard people.count == rules.count,
            people.allSatisfy(["public", "followers", "mentioned", "author", "me"].contains)
        else {
            throw APIError.invalid(
                "'can_reply' has only 'automatic_approval', with 'public', 'followers', 'mentioned' or 'author'")
        }
        return people.isEmpty || people.contains("public")
            ? .everybody : people.contains("followers") ? .followers : .nobody
    }

    /// Makes a repeated request with the same key return the same response, so that nothing is posted twice.
    static func key(_ call: Call, _ user: SignedInUser) -> IdempotencyKey? {
        guard let key = call.context.request.headers[.idempotencyKey], (1...200).contains(key.utf8.count) else {
            return nil
        }
        let sent = ["status", "spoiler_text", "in_reply_to_id"].map { call.parameters[$0] ?? "" }
        // Parameters that most posts do not have. They count only if they are set, so that servers of all versions compute the same digest.
        let rare = [
            "media_ids", "visibility", "topic", "poll[options]", "poll[expires_in]", "poll[multiple]",
            "poll[hide_totals]", "scheduled_at", "quoted_status_id",
        ]
        let more = rare.flatMap { name in
            call.parameters.all(name).filter { !["", "public"].contains($0) }.flatMap { [name, $0] }
        }
        // Hash the length before each value, so that two different requests never give the same text.
        let readers = isLocalOnly(call.parameters) == true ? ["local_only"] : []
        let text = (sent + more + readers).map { "\($0.utf8.count):\($0)" }.joined()
        return IdempotencyKey(key: "api-\(key)", digest: SHA256.hash(text))
    }

    /// The post that a new one quotes.
    private func quoted(_ call: Call, by user: SignedInUser) async throws -> QuotedAddress? {
        guard let id = try call.parameters.id("quoted_status_id") else { return nil }
        return call.context.origin.address(ofQuoted: try await posts.quotable(id, by: user))
    }

    /// Apps offer only a few durations, so theirs is ignored.
    private static func checkOptionsOfEvent(_ parameters: Parameters) throws(BlogError) {
        let options = parameters.all("poll[options]").map(Parameters.line).filter { !$0.isEmpty }
        let areAnswers = Languages.all.contains { EventAnswer.titles(in: $0) == options }
        guard options.isEmpty || areAnswers && !parameters.flag("poll[multiple]") else {
            throw BlogError(.invalid, "The options of an event cannot change. Change its time or place on the site.")
        }
    }

    /// An app that edits a post sends the remaining time of its poll. An end that differs by fewer seconds than this is the same end.
    private static let sameEndSeconds = 30.0

    /// Reads the poll from the parameters of a post, or returns nil if there is none.
    /// - Parameter former: the poll of the post that is edited.
    private func poll(_ parameters: Parameters, replacing former: Poll?) throws -> Poll? {
        let options = parameters.all("poll[options]").map(Parameters.line)
        guard options.contains(where: { !$0.isEmpty }) else { return nil }
        // An ended poll has no remaining time that an app could send.
        if let former, former.end <= clock.now, former.options == options.filter({ !$0.isEmpty }) { return former }
        guard let seconds = try parameters.number("poll[expires_in]") else {
            throw APIError(
                .unprocessableContent, "invalid", "'poll[expires_in]' is missing: for how many seconds the poll is open"
            )
        }
        let (isMultiple, now) = (parameters.flag("poll[multiple]"), clock.now)
        let same = former.flatMap {
            $0.options == options.filter { !$0.isEmpty } && $0.isMultiple == isMultiple ? $0 : nil
        }
        // No response says whether the totals are hidden, so an app cannot send that again.
        let hidesTotals = parameters["poll[hide_totals]"].map(Parameters.isTrue) ?? same?.hidesTotals ?? false
        if var poll = same,
            abs((Double(poll.end.milliseconds) - Double(now.milliseconds)) / 1_000 - Double(seconds))
                < Self.sameEndSeconds
        {
            poll.hidesTotals = hidesTotals
            return poll
        }
        return try Poll(
            options: options, isMultiple: isMultiple, hidesTotals: hidesTotals, showsNames: former?.showsNames ?? false,
            lasting: seconds, from: now)
    }
}
