import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// The pages where users make, edit and delete their filters of posts.
struct FilterPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = SettingsPage.filters.rawValue
        viewers.onPage(&routes, path, needs: .user) { await filtersPage($1, $2, .none) }
        viewers.onPage(&routes, "\(path)/new", needs: .user) { await filterForm(Self.newFilter, $1, $2, .none) }
        routes.on(.post, path) { context in
            try await save(context, Self.newFilter) { filter, form, user in
                let new = try changed(filter, form)
                let twin = timelines.filters(of: user.name).last
                guard twin.map({ $0.title != new.title || !clock.isJustMade($0.id) }) ?? true else { return }
                _ = try await timelines.add(new, as: user)
            }
        }
        viewers.onPage(&routes, "\(path)/:id", needs: .user) { context, viewer, user in
            await filterForm(try filter(context, user), viewer, user, .none)
        }
        routes.on(.post, "\(path)/:id") { context in
            try await save(context, nil) { known, form, user in
                _ = try await timelines.changeFilter(known.id, as: user) { $0 = try changed($0, form) }
            }
        }
        routes.on(.post, "\(path)/:id/delete") { context in
            try await forms.reply(to: context, showing: { await filtersPage($0, $1, $2) }) { user, _ in
                try await timelines.deleteFilter(try filter(context, user).id, as: user)
                let say = context.language
                return FlashMessage(say("Filter deleted."))
            }
        }
    }

    /// The form for a new filter begins with these settings.
    private static var newFilter: PostFilter { PostFilter(title: "", places: PostFilter.Place.allCases) }

    private func filter(_ context: RequestContext, _ user: SignedInUser) throws -> PostFilter {
        guard let id = TupleID(context.parameter("id")) else {
            throw APIError(.notFound, "not-found", "there is no such filter")
        }
        return try timelines.filter(id, of: user.name)
    }

    /// Saves a filter, and leads to the list of all filters. If there is a problem, the form is shown again with what the user typed.
    /// - Parameter new: nil for the filter that the address names.
    private func save(
        _ context: RequestContext, _ new: PostFilter?,
        _ body: (PostFilter, Parameters, SignedInUser) async throws -> Void
    ) async throws -> Response {
        let (form, viewer, user) = try await forms.submitted(context)
        let known = if let new { new } else { try filter(context, user) }
        let say = viewer.say
        do {
            try await body(known, form, user)
        } catch let problem as BlogError where ![.signedOut, .notReady].contains(problem.kind) {
            // The page fills in what the user typed. Each word must keep its place, because its id is there.
            return await filterForm(known, viewer, user, .problem(say(problem)))
        }
        return try await flash.send(
            FlashMessage(say("Filter saved.")), with: .redirect(SettingsPage.filters.rawValue), to: user,
            context)
    }

    /// - Throws: `invalid` for a filter without effect.
    private func changed(_ known: PostFilter, _ form: Parameters) throws -> PostFilter {
        // The end of the filter stays as it is, unless the user chose another one.
        let sent = Parameters(form.values.filter { $0 != ("expires_in", "same") })
        var filter = try known.changed(by: sent, now: clock.now)
        if sent.all("context").isEmpty { filter.places = [] }
        filter.words.removeAll { $0.text.trimmed.isEmpty }
        let posts = Set(sent.all("posts"))
        filter.posts.removeAll { !posts.contains(String($0.id)) }
        if filter.title.trimmed.isEmpty { filter.title = filter.words.first?.text ?? "" }
        guard !filter.words.isEmpty || !filter.posts.isEmpty else {
            throw BlogError(.invalid, "Write at least one word or phrase.")
        }
        guard !filter.places.isEmpty else { throw BlogError(.invalid, "Choose where the filter applies.") }
        return filter
    }

    // MARK: - Pages

    private func filtersPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async -> Response {
        let (frame, head) = await settingsFrames.frame(.filters, viewer, outcome)
        let (say, now) = (viewer.say, clock.now)
        let view = FiltersView(
            frame: frame, settings: head,
            filters: timelines.filters(of: user.name).map { filter in
                let places = PostFilter.Place.allCases.filter(filter.places.contains).map { $0.label(say) }
                let end = filter.end.map { end in
                    end > now ? say("Ends in \(say.span(end.since(now)))") : say("ended")
                }
                return .init(
                    title: filter.title, url: "\(SettingsPage.filters.rawValue)/\(filter.id)",
                    words: filter.words.map(\.text).joined(separator: ", "),
                    summary: ([filter.action.label(say)] + places + [end].compactMap { $0 }).joined(separator: " · "))
            })
        return .page(view, template: "filters", status: outcome.status)
    }

    private func filterForm(
        _ filter: PostFilter, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome
    ) async -> Response {
        let (say, isNew) = (viewer.say, filter.id == TupleID(0))
        var (frame, head) = await settingsFrames.frame(.filters, viewer, outcome)
        let path = SettingsPage.filters.rawValue + (isNew ? "" : "/\(filter.id)")
        frame.path = isNew ? "\(path)/new" : path
        let posts = (try? await timelines.statuses(filter.posts.map(\.post), for: user.reader)) ?? []
        // A few empty fields are for more words.
        let words =
            filter.words.map { ($0.text, $0.isWhole, String($0.id)) } + Array(repeating: ("", true, ""), count: 3)
        let view = FilterFormView(
            frame: frame, settings: head, heading: isNew ? say("New filter") : filter.title, action: path,
            title: filter.title,
            words: words.enumerated().map { place, word in
                let isKnown = !word.2.isEmpty && !isNew
                return .init(place: place, number: place + 1, text: word.0, isWhole: word.1, id: isKnown ? word.2 : "")
            },
            places: PostFilter.Place.allCases.map {
                Choice(value: $0.rawValue, label: $0.label(say), isChosen: filter.places.contains($0))
            },
            actions: PostFilter.Action.allCases.map {
                Choice(value: $0.rawValue, label: $0.label(say), isChosen: $0 == filter.action)
            }, durations: durations(filter, say),
            posts: filter.posts.map { post in
                let status = posts.first { $0.id == post.post }
                return Choice(
                    value: String(post.id), label: status?.original.post.excerpt(say) ?? say("a post that is gone"))
            }, deleteURL: isNew ? nil : "\(path)/delete")
        return .page(view, template: "filter", status: outcome.status)
    }

    private func durations(_ filter: PostFilter, _ say: Language) -> [Choice] {
        let now = clock.now
        let same = filter.end.map { end in
            let left = end > now ? say("Ends in \(say.span(end.since(now)))") : say("ended")
            return Choice(value: "same", label: left, isChosen: true)
        }
        let hours = [1, 6, 24, 7 * 24, 30 * 24]
        return [same].compactMap { $0 } + [Choice(value: "", label: say("Until I delete it"))]
            + hours.map { Choice(value: String($0 * 3_600), label: say.span(Double($0 * 3_600))) }
    }
}

extension PostFilter.Place {
    fileprivate func label(_ say: Language) -> String {
        switch self {
        case .home: say("Home and lists")
        case .notifications: say("Notifications")
        case .public: say("Latest posts, topics and search")
        case .thread: say("Conversations")
        case .account: say("Profiles")
        }
    }
}

extension PostFilter.Action {
    fileprivate func label(_ say: Language) -> String {
        switch self {
        case .warn: say("Show a warning first")
        case .hide: say("Hide completely")
        case .blur: say("Hide only the pictures")
        }
    }
}

struct FiltersView: FramedView {
    struct Entry: Encodable, Sendable {
        var title: String
        var url: String
        var words: String
        /// Says what the filter does, where, and for how long.
        var summary: String
    }

    var frame: Frame
    var settings: SettingsHead
    var filters: [Entry]
}

struct FilterFormView: FramedView {
    struct Word: Encodable, Sendable {
        /// The field's index in the form, from 0.
        var place: Int
        var number: Int
        var text: String
        var isWhole: Bool
        /// The word's id, or an empty text for a new word.
        var id: String
    }

    var frame: Frame
    var settings: SettingsHead
    var heading: String
    var action: String
    var title: String
    let titleLimit = PostFilter.titleLength
    var words: [Word]
    let wordLimit = PostFilter.wordLength
    var places: [Choice]
    var actions: [Choice]
    var durations: [Choice]
    /// Single posts that the filter matches.
    var posts: [Choice]
    /// Nil for a new filter.
    var deleteURL: String?
}
