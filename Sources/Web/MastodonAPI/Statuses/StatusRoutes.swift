import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Publishes, shows, edits, deletes and marks single posts.
struct StatusRoutes: APIArea {
    let parts: APIParts
    private var drafts: DraftReader { DraftReader(parts: parts) }

    func add(to routes: inout APIRoutes) {
        routes.on(.post, "/api/v1/statuses", needs: "write:statuses") { call, user in
            let (draft, key) = (try await drafts.draft(call, user), DraftReader.key(call, user))
            guard let time = try await call.parameters.scheduledTime(view) else {
                return call.respond(call.entities.status(try await posts.publish(draft, as: user, key: key)))
            }
            let later = try await posts.schedule(draft, at: time, as: user, key: key)
            return call.respond(call.entities.scheduled(later, of: user.account))
        }
        routes.onCached("/api/v1/statuses/:id") { call in
            let id = try call.id()
            do {
                return call.respond(call.entities.status(try await timelines.status(id, for: call.reader)))
            } catch let error as BlogError where error.kind == .notFound {
                guard let notice = try await noticeStatus(id, call) else { throw error }
                return call.respond(notice)
            }
        }
        routes.on(.get, "/api/v1/statuses") { call in
            let ids = call.parameters.all("id").prefix(40).compactMap { TupleID($0) }
            return call.respond(
                .array(try await timelines.statuses(Array(ids), for: call.reader).map(call.entities.status)))
        }
        routes.on(.put, "/api/v1/statuses/:id", needs: "write:statuses") { call, user in
            call.respond(call.entities.status(try await edit(try call.id(), call, user)))
        }
        routes.on(.delete, "/api/v1/statuses/:id", needs: "write:statuses", costs: .delete) { call, user in
            let id = try call.id()
            let status = try await timelines.status(id, for: user.reader)
            if case .boost = status.content {
                guard status.account.name == user.name else { throw BlogError.noPost }
                try await posts.mark(status.original.id, .boost, false, as: user)
            } else {
                try await posts.remove(id, as: user)
            }
            // Return the deleted post with its source, for editing it anew. Its pictures are now only for their owner, and their addresses have a
            // key.
            return call.respond(
                call.entities.status(status).adding(["text": source(of: status, for: user, call)]))
        }
        routes.on(.get, "/api/v1/statuses/:id/source", needs: "read:statuses") { call, user in
            let status = try await timelines.status(try call.id(), for: user.reader)
            let post = status.original.post
            return call.respond([
                "id": .string(status.id.description), "text": source(of: status, for: user, call),
                "spoiler_text": .string(post.details.warning),
                "content_type": post.details.isMarkdown ? "text/markdown" : "text/plain",
            ])
        }
        routes.on(.get, "/api/v1/statuses/:id/history") { call in
            let id = try call.id()
            let (_, author, post) = try await timelines.status(id, for: call.reader).original
            let versions = try await timelines.history(of: id, for: call.reader)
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
        routes.on(.get, "/api/v1/statuses/:id/card") { call in
            let status = try await timelines.status(try call.id(), for: call.reader)
            return call.respond(status.original.post.card.map(call.entities.card) ?? [:])
        }
        routes.on(.post, "/api/v1/statuses/:id/translate", needs: "read:statuses") { call, user in
            _ = try await timelines.status(try call.id(), for: user.reader)
            throw APIError(.unprocessableContent, "unsupported", "This server translates no posts")
        }
        let marks: [(String, String, Mark, Bool)] = [
            ("favourite", "write:favourites", .favourite, true), ("unfavourite", "write:favourites", .favourite, false),
            ("reblog", "write:statuses", .boost, true), ("unreblog", "write:statuses", .boost, false),
            ("bookmark", "write:bookmarks", .bookmark, true), ("unbookmark", "write:bookmarks", .bookmark, false),
        ]
        for (path, scope, mark, isSet) in marks {
            routes.on(.post, "/api/v1/statuses/:id/\(path)", needs: scope) { call, user in
                if mark == .boost, isSet { try checkBoost(call, by: user) }
                if !isSet, let hidden = try await posts.unmark(hidden: try call.id(), mark, as: user) {
                    return call.respond(call.entities.status(hidden))
                }
                let id = try await timelines.status(try call.id(), for: user.reader).original.id
                let boost = try await posts.mark(id, mark, isSet, as: user)
                return call.respond(
                    call.entities.status(
                        try await timelines.status(
                            boost.flatMap { mark == .boost ? $0 : nil } ?? id, for: user.reader))
                )
            }
        }
        for (path, mark) in [("favourited_by", Mark.favourite), ("reblogged_by", .boost)] {
            routes.on(.get, "/api/v1/statuses/:id/\(path)") { call in
                let status = try await timelines.status(try call.id(), for: call.reader)
                let page = try call.parameters.page(default: 40, maximum: 80)
                return call.respond(
                    accounts: timelines.accounts(who: mark, status.original.id, page, for: call.member))
            }
        }
    }

    private func source(of status: Status, for user: SignedInUser, _ call: Call) -> JSON {
        let (id, _, post) = status.original
        return .string(
            AppLines(post: post).source(posts.groupNames(of: user.name), of: id, origin: call.entities.origin))
    }

    /// Apps send again what they have read, and that must not count as a change.
    private func edit(_ id: TupleID, _ call: Call, _ user: SignedInUser) async throws -> Status {
        let parameters = call.parameters
        let post = try await timelines.status(id, for: user.reader).original.post
        let (old, text) = (post.details, try ReturnedText(parameters.text("status") ?? "", editing: post))
        guard post.audience.isMembersOnly || DraftReader.isLocalOnly(parameters) != true else {
            throw APIError.invalid("an edit cannot make a post 'local_only'. Delete it, and post it again")
        }
        var details = try await drafts.details(call, user, event: old.event, replacing: old.poll)
        // Apps do not know a PDF as an attachment, and get only the first pictures. They cannot list the rest.
        let shown = FurtherPictures.shown(of: old).map(\.id)
        for (place, file) in old.attachments.enumerated()
        where !shown.contains(file.id) && !details.attachments.contains(where: { $0.id == file.id }) {
            details.attachments.insert(file, at: min(place, details.attachments.count))
        }
        // Many clients send neither a format nor a language, so keep the old ones.
        if parameters["content_type"] == nil || text.isMarkdown { details.isMarkdown = old.isMarkdown }
        let message = call.context.origin.withLocalNames(text.words, isMarkdown: details.isMarkdown)
        let shownLanguage = old.language ?? PostDetails.language(of: message) ?? PostLanguages.fallback
        if details.language == nil || parameters["language"] == shownLanguage { details.language = old.language }
        // Every post with a warning is shown as sensitive.
        if details.isSensitive, !details.warning.isEmpty, !old.warning.isEmpty { details.isSensitive = old.isSensitive }
        let policy = try parameters.quotePolicy()
        try await posts.edit(id, message, details, as: user)
        if let policy { try await posts.setQuotePolicy(policy, of: id, as: user) }
        return try await timelines.status(id, for: user.reader)
    }

    /// Refuses a boost that only some people may see, because boosts are public here.
    private func checkBoost(_ call: Call, by user: SignedInUser) throws(APIError) {
        if let readers = call.parameters["visibility"], !readers.isEmpty {
            guard ["public", "unlisted"].contains(readers) else {
                throw APIError.invalid("boosts are always public here, so none can be '\(readers.prefix(32))'")
            }
        } else {
            let usual = accounts.preferences(of: user.name).visibility
            guard !usual.isClosed else {
                throw APIError.invalid(
                    "everybody can see a boost here, and you post as '\(usual.rawValue)' by default. "
                        + "Boost it as 'public', or on this server's page")
            }
        }
    }
}
