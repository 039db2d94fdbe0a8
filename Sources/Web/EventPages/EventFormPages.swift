import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import Sodium
import TupleSpace
import WebPages

/// The forms by which authors post, change and cancel events. A group's owners use them, too, but keep the words.
struct EventFormPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/events/new", needs: .user) { context, viewer, user in
            var entered = try await proposal(context, viewer, user)
            entered[.key] = FormKey.random()
            return try await page(entered, of: nil, viewer, user)
        }
        routes.on(.post, "/events/new") { try await post($0) }
        viewers.onPage(&routes, "/events/:id/edit", needs: .user) { context, viewer, user in
            let event = try await events.organized(try context.postID(), by: user)
            return try await page(EnteredEvent(event), of: event, viewer, user)
        }
        routes.on(.post, "/events/:id/edit") { try await change($0) }
        routes.on(.post, "/events/:id/cancel") { context in
            let (form, viewer, user) = try await forms.submitted(context)
            let event = try await events.organized(try context.postID(), by: user)
            let reason = form["reason"] ?? ""
            do { try await events.setCancelled(form["cancelled"] != "no", event.id, because: reason, as: user) } catch {
                return try await page(EnteredEvent(event), of: event, viewer, user, refusal: error, reason: reason)
            }
            return .redirect(PagePath.id(ofPost: event.id))
        }
    }

    private func proposal(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws
        -> EnteredEvent
    {
        let query = try context.query(allowing: "group", "copy")
        if let copied = query["copy"] {
            guard let number = UInt64(copied) else { throw BlogError.noPost }
            let event = try await events.event(TupleID(number), for: user.reader)
            var entered = EnteredEvent(copying: event, now: clock.now)
            entered[.audience] = Readers.value(of: event.post)
            return entered
        }
        var entered = EnteredEvent()
        let topic = query["group"]
        entered[.audience] = topic.map(Readers.value(ofTopic:)) ?? (viewer.access == .open ? "" : Readers.allMembers)
        let topics = [topic].compactMap { $0 } + groups.groups(of: user).map(\.id.topic)
        entered[.zone] = topics.lazy.compactMap { self.events.usualZone(inTopic: $0, for: user.reader) }.first ?? ""
        return entered
    }

    private func post(_ context: RequestContext) async throws -> Response {
        let (form, viewer, user) = try await forms.submitted(context)
        var entered = EnteredEvent(form)
        // The form of 0.4.0 had two options for all members.
        if entered[.audience] == "group-\(GroupID.everybody.topic)" { entered[.audience] = Readers.allMembers }
        let readers = possibleReaders(viewer, user).first { $0.value == entered[.audience] }
        if readers == nil { entered.problems[.audience] = Phrase("Choose who can read the event.") }
        guard let plan = entered.plan(replacing: nil, textLimit: viewer.postLength, now: clock.now), let readers else {
            return try await page(entered, of: nil, viewer, user)
        }
        var draft = Draft(message: context.origin.withLocalNames(entered.text, isMarkdown: false), topic: readers.topic)
        draft.quotePolicy = viewer.quotePolicy
        draft.choice = readers.areMembers ? .members() : .public()
        draft.details.language = viewer.writtenLanguage ?? viewer.say.code
        draft.details.question = .event(plan)
        do {
            let audience = try await posts.audience(of: draft, as: user)
            guard
                readers.value == Readers.allMembers ? audience.isForAllMembers : audience.group?.topic == readers.topic
            else {
                entered.problems[.audience] = Phrase("The text names a group. Choose that group, or remove its name.")
                return try await page(entered, of: nil, viewer, user)
            }
            return .redirect(PagePath.id(ofPost: try await posts.post(draft, as: user, key: Self.key(entered))))
        } catch {
            return try await page(entered, of: nil, viewer, user, refusal: error)
        }
    }

    /// The same form makes one event, however often it is sent. Somebody who goes back and types another date gets a second one.
    private static func key(_ entered: EnteredEvent) -> IdempotencyKey? {
        guard FormKey.isValid(entered[.key]) else { return nil }
        let text = EnteredEvent.Field.allCases.map { "\(entered[$0].utf8.count):\(entered[$0])" }.joined()
        let digest = SHA256.hash(text)
        return IdempotencyKey(key: "event-\(digest.prefix(16).map { String($0, radix: 16) }.joined())", digest: digest)
    }

    private func change(_ context: RequestContext) async throws -> Response {
        let (form, viewer, user) = try await forms.submitted(context)
        let event = try await events.organized(try context.postID(), by: user)
        var entered = EnteredEvent(form)
        let isAuthor = event.status.account.name == user.name
        // The post may be from a time with a higher limit.
        let limit = max(viewer.postLength, PostRules.length(of: event.post.ownText))
        guard let plan = entered.plan(replacing: event.plan, textLimit: isAuthor ? limit : nil, now: clock.now) else {
            return try await page(entered, of: event, viewer, user)
        }
        let text = context.origin.withLocalNames(entered.text, isMarkdown: event.post.details.isMarkdown)
        do { try await events.change(event.id, to: plan, saying: isAuthor ? text : nil, as: user) } catch {
            return try await page(entered, of: event, viewer, user, refusal: error)
        }
        return .redirect(PagePath.id(ofPost: event.id))
    }

    /// - Throws: the refusal, if the user can do nothing about it on this page.
    private func page(
        _ entered: EnteredEvent, of event: ShownEvent?, _ viewer: Viewer, _ user: SignedInUser,
        refusal: (any Error)? = nil, reason: String = ""
    ) async throws -> Response {
        let say = viewer.say
        let problem = refusal.flatMap { Forms.problem($0, say) }
        if let refusal, problem == nil { throw refusal }
        let heading = event == nil ? say("New event") : say("Change the event")
        let action = event.map { PagePath.event($0.id) + "/edit" } ?? "/events/new"
        let audiences = event == nil ? possibleReaders(viewer, user).map { (value: $0.value, label: $0.label) } : nil
        let keptTitle = event.flatMap { $0.status.account.name == user.name ? nil : $0.title }
        let isSeries = event?.plan.occasion.isWeekly == true
        let mayRepeat = isSeries || keptTitle == nil && event?.plan.hasNextDate != true
        var view = EventFormView(
            frame: await frames.frame(heading, at: action, viewer), heading: heading, action: action,
            keptTitle: keptTitle, key: entered[.key], problem: problem?.text,
            hasProblems: problem != nil || !entered.problems.isEmpty,
            fields: EventFormView.fields(entered, audiences: audiences, hasWords: keptTitle == nil, say),
            cancelling: event.map {
                .init(
                    url: PagePath.event($0.id) + "/cancel", isCancelled: $0.plan.isCancelled,
                    isOpen: $0.plan.isCancelled || !reason.isEmpty, typedReason: reason,
                    datesURL: $0.plan.repeats ? PagePath.event($0.id) + "/dates" : nil)
            })
        if mayRepeat {
            let repeats = event?.plan.repeats == true
            view.weekly = .init(isOn: entered.isWeekly, repeats: repeats, isStalled: isSeries && !repeats)
        }
        return .page(
            view, template: "eventform", status: problem?.status ?? (view.hasProblems ? .unprocessableContent : .ok))
    }

    /// An option of the question who can read the event.
    private struct Readers {
        var value: String
        var label: String
        var topic: String?
        var areMembers = true

        static let allMembers = "members-public"

        /// Empty if no option has exactly this post's readers. The form then asks.
        static func value(of post: PostContent) -> String {
            guard !post.visibility.isClosed else { return "" }
            if let group = post.group { return value(ofTopic: group.id.topic) }
            return post.audience.privateTopic != nil ? "" : post.audience.isForAllMembers ? allMembers : "public"
        }

        static func value(ofTopic topic: String) -> String {
            topic == GroupID.everybody.topic ? allMembers : "group-\(topic)"
        }
    }

    private func possibleReaders(_ viewer: Viewer, _ user: SignedInUser) -> [Readers] {
        let say = viewer.say
        let own = groups.groups(of: user).filter { $0.mayPost && $0.id != .everybody }
        let byTitle = Dictionary(grouping: own) { $0.label.shownTitle(say) }
        var all = own.map { group in
            let suffix = byTitle[group.label.shownTitle(say)]?.count == 1 ? "" : " (\(group.name))"
            return Readers(
                value: Readers.value(ofTopic: group.id.topic), label: group.label.audience(say) + suffix,
                topic: group.id.topic)
        }
        all.append(Readers(value: Readers.allMembers, label: say(Audience.members().label)))
        if viewer.access != .closed {
            all.append(
                Readers(
                    value: "public", label: say(Audience.public().label) + ": " + say("Anyone on the Internet"),
                    areMembers: false))
        }
        return all
    }
}
