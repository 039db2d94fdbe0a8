import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import Sodium
import TupleJSON
import TupleSpace

extension MastodonAPI {
    func addStatuses(to routes: inout Routes) {
        on(&routes, .post, "/api/v1/statuses", needs: "write:statuses") { call, user in
            let (draft, key) = (try await draft(call, user), Self.key(call, user))
            if let time = try await laterTime(call.parameters) {
                let later = try await microblog.posts.schedule(draft, at: time, as: user, key: key)
                return call.respond(call.entities.scheduled(later, of: user.account))
            }
            return call.respond(call.entities.status(try await microblog.posts.publish(draft, as: user, key: key)))
        }
        onCached(&routes, "/api/v1/statuses/:id") { call in
            call.respond(call.entities.status(try await microblog.timelines.status(try call.id(), for: call.reader)))
        }
        on(&routes, .get, "/api/v1/statuses") { call in
            let ids = call.parameters.all("id").prefix(40).compactMap { TupleID($0) }
            return call.respond(
                .array(try await microblog.timelines.statuses(Array(ids), for: call.reader).map(call.entities.status)))
        }
        on(&routes, .put, "/api/v1/statuses/:id", needs: "write:statuses") { call, user in
            call.respond(call.entities.status(try await edit(try call.id(), call, user)))
        }
        on(&routes, .delete, "/api/v1/statuses/:id", needs: "write:statuses", costs: .delete) { call, user in
            let id = try call.id()
            let status = try await microblog.timelines.status(id, for: user.reader)
            if case .boost = status.content {
                guard status.account.name == user.name else { throw BlogError.noPost }
                try await microblog.posts.mark(status.original.id, .boost, false, as: user)
            } else {
                if status.account.name == user.name {
                    try await microblog.posts.expectRedraft(of: status.original.post, by: user)
                }
                _ = try await microblog.posts.delete(id, as: user)
            }
            // Return the deleted post with its source, for editing it anew. Its pictures are now only for their owner, and their addresses have a
            // key.
            return call.respond(
                call.entities.status(status).adding(["text": .string(status.original.post.sourceForApps)]))
        }
        on(&routes, .get, "/api/v1/statuses/:id/source", needs: "read:statuses") { call, user in
            let status = try await microblog.timelines.status(try call.id(), for: user.reader)
            let post = status.original.post
            return call.respond([
                "id": .string(status.id.description), "text": .string(post.sourceForApps),
                "spoiler_text": .string(post.details.warning),
                "content_type": post.details.isMarkdown ? "text/markdown" : "text/plain",
            ])
        }
        on(&routes, .get, "/api/v1/statuses/:id/history") { call in
            let id = try call.id()
            let (_, author, post) = try await microblog.timelines.status(id, for: call.reader).original
            let versions = try await microblog.timelines.history(of: id, for: call.reader)
            let quote: JSON = post.quote == nil ? [:] : ["quote": call.entities.quote(post.quote)]
            return call.respond(
                .array(
                    versions.map {
                        call.entities.version(
                            $0.message, $0.details, of: id, since: $0.since, written: post.written, by: author
                        ).adding(quote)
                    }))
        }
        // Since Mastodon 2.6, the card is part of the post itself.
        on(&routes, .get, "/api/v1/statuses/:id/card") { call in
            let status = try await microblog.timelines.status(try call.id(), for: call.reader)
            return call.respond(status.original.post.card.map(call.entities.card) ?? [:])
        }
        on(&routes, .post, "/api/v1/statuses/:id/translate", needs: "read:statuses") { call, user in
            _ = try await microblog.timelines.status(try call.id(), for: user.reader)
            throw APIError(.unprocessableContent, "unsupported", "This server translates no posts")
        }
        let marks: [(String, String, Mark, Bool)] = [
            ("favourite", "write:favourites", .favourite, true), ("unfavourite", "write:favourites", .favourite, false),
            ("reblog", "write:statuses", .boost, true), ("unreblog", "write:statuses", .boost, false),
            ("bookmark", "write:bookmarks", .bookmark, true), ("unbookmark", "write:bookmarks", .bookmark, false),
        ]
        for (path, scope, mark, isSet) in marks {
            on(&routes, .post, "/api/v1/statuses/:id/\(path)", needs: scope) { call, user in
                if mark == .boost, isSet { try checkBoost(call, by: user) }
                if !isSet, let hidden = try await microblog.posts.unmark(hidden: try call.id(), mark, as: user) {
                    return call.respond(call.entities.status(hidden))
                }
                let id = try await microblog.timelines.status(try call.id(), for: user.reader).original.id
                let boost = try await microblog.posts.mark(id, mark, isSet, as: user)
                return call.respond(
                    call.entities.status(
                        try await microblog.timelines.status(
                            boost.flatMap { mark == .boost ? $0 : nil } ?? id, for: user.reader))
                )
            }
        }
        for (path, mark) in [("favourited_by", Mark.favourite), ("reblogged_by", .boost)] {
            on(&routes, .get, "/api/v1/statuses/:id/\(path)") { call in
                let status = try await microblog.timelines.status(try call.id(), for: call.reader)
                let page = try call.parameters.page(default: 40, maximum: 80)
                return accounts(
                    call, microblog.timelines.accounts(who: mark, status.original.id, page, for: call.reader))
            }
        }
    }

    /// Apps send again what they have read, and that must not count as a change.
    private func edit(_ id: TupleID, _ call: Call, _ user: SignedInUser) async throws -> Status {
        let parameters = call.parameters
        let message = call.context.origin.withLocalNames(parameters.text("status") ?? "")
        let old = try await microblog.timelines.status(id, for: user.reader).original.post.details
        guard old.isMembersOnly || Self.isLocalOnly(parameters) != true else {
            throw APIError.invalid("an edit cannot make a post 'local_only'. Delete it, and post it again")
        }
        var details = try await details(call, user, replacing: old)
        let shownLanguage = old.language ?? PostDetails.language(of: message) ?? PostLanguages.fallback
        // Many clients send neither a language nor a format, so keep the old ones.
        if details.language == nil || parameters["language"] == shownLanguage { details.language = old.language }
        if parameters["content_type"] == nil { details.isMarkdown = old.isMarkdown }
        // Every post with a warning is shown as sensitive.
        if details.isSensitive, !details.warning.isEmpty, !old.warning.isEmpty { details.isSensitive = old.isSensitive }
        let policy = try Self.quotePolicy(parameters)
        try await microblog.posts.edit(id, message, details, as: user)
        if let policy { try await microblog.posts.setQuotePolicy(policy, of: id, as: user) }
        return try await microblog.timelines.status(id, for: user.reader)
    }

    /// Refuses a boost that only some people may see, because boosts are public here.
    private func checkBoost(_ call: Call, by user: SignedInUser) throws(APIError) {
        if let readers = call.parameters["visibility"], !readers.isEmpty {
            guard ["public", "unlisted"].contains(readers) else {
                throw APIError.invalid("boosts are always public here, so none can be '\(readers.prefix(32))'")
            }
        } else {
            let usual = microblog.accounts.preferences(of: user.name).visibility
            guard !usual.isClosed else {
                throw APIError.invalid(
                    "everybody can see a boost here, and you post as '\(usual.rawValue)' by default. "
                        + "Boost it as 'public', or on this server's page")
            }
        }
    }

    private func draft(_ call: Call, _ user: SignedInUser) async throws -> Draft {
        let parameters = call.parameters
        let preferences = microblog.accounts.preferences(of: user.name)
        var draft = Draft(
            message: call.context.origin.withLocalNames(parameters.text("status") ?? ""), topic: parameters["topic"],
            answers: try parameters.id("in_reply_to_id"))
        draft.addressesParent = false
        if let name = parameters["visibility"], !name.isEmpty {
            guard let visibility = Visibility(rawValue: name) else {
                let names = Visibility.allCases.map(\.rawValue).joined(separator: ", ")
                throw APIError(
                    .unprocessableContent, "invalid",
                    "Validation failed: a post's visibility is \(names), and not '\(name.prefix(32))'")
            }
            draft.visibility = visibility
        } else {
            draft.visibility = try await microblog.posts.defaultVisibility(answering: draft.answers, as: user)
        }
        draft.quotePolicy = try Self.quotePolicy(parameters) ?? preferences.quotePolicy
        draft.quoted = try await quoted(call, by: user)
        draft.details = try await details(call, user)
        draft.details.isMembersOnly = Self.isLocalOnly(parameters) ?? microblog.posts.isForMembersByDefault(draft)
        if Self.isLocalOnly(parameters) == nil, try await microblog.posts.mayBeRedraft(draft, by: user) {
            draft.details.isMembersOnly = true
        }
        try checkMentions(of: draft, call)
        // If there is a warning but no message, the warning is the message.
        if draft.message.allSatisfy(\.isWhitespace), draft.details.images.isEmpty, draft.quoted == nil {
            draft.message = draft.details.warning
            draft.details.warning = ""
        }
        if parameters["sensitive"] == nil { draft.details.isSensitive = preferences.isSensitive }
        // Many clients do not send a language. Without a preference, that of the device counts.
        let usual = preferences.language.flatMap(LanguageCodes.code) ?? PostLanguages.first(of: call.entities.languages)
        draft.details.language = draft.details.language ?? PostDetails.language(of: draft.message, usual: usual)
        return draft
    }

    /// An app may list the ids of the accounts that its user means to mention.
    private func checkMentions(of draft: Draft, _ call: Call) throws {
        guard !call.parameters.all("allowed_mentions").isEmpty else { return }
        let allowed = call.accounts("allowed_mentions", upTo: .max).map(\.name)
        let others = Set(microblog.posts.mentioned(in: draft.message, draft.details)).subtracting(allowed).sorted()
        guard let other = others.first else { return }
        let refusal: JSON = [
            "error": .string("Validation failed: the post mentions @\(other), who is not in 'allowed_mentions'"),
            "unexpected_accounts": .array(
                others.compactMap { microblog.accounts.account(named: $0) }.map(call.entities.account)),
        ]
        throw ResponseInstead(.json(refusal, status: .unprocessableContent))
    }

    private func details(_ call: Call, _ user: SignedInUser, replacing old: PostDetails? = nil) async throws
        -> PostDetails
    {
        var details = PostDetails()
        details.warning = call.parameters.text("spoiler_text") ?? ""
        details.isSensitive = call.parameters.flag("sensitive")
        details.language = call.parameters.language("language")
        details.poll = try poll(call.parameters, replacing: old?.poll)
        details.isMarkdown = try Self.isMarkdown(call.parameters)
        details.replyPolicy = try Self.replyPolicy(call.parameters)
        details.application = user.session.kind == .application ? user.session.application : nil
        let pictures = call.parameters.objects("media_attributes") ?? []
        let named = try call.parameters.ids("media_ids")
        // A client that only describes pictures keeps them.
        let ids = named.isEmpty ? pictures.compactMap { $0["id"].flatMap(TupleID.init) } : named
        for picture in pictures {
            guard let id = picture["id"].flatMap(TupleID.init), ids.contains(id) else { continue }
            if let description = picture["description"].map(Parameters.untrimmedText) {
                _ = try await microblog.pictures.describe(id, description, as: user)
            }
            if let focus = picture["focus"], !focus.isEmpty {
                try await microblog.pictures.focus(id, on: try PictureFocus(focus), as: user)
            }
        }
        if !ids.isEmpty { details.images = try await microblog.pictures.images(ids, of: user) }
        return details
    }

    /// Reads GoToSocial's `local_only`, or its older opposite `federated`. Nil if the app does not say.
    private static func isLocalOnly(_ parameters: Parameters) -> Bool? {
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
    private static func key(_ call: Call, _ user: SignedInUser) -> IdempotencyKey? {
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
}
