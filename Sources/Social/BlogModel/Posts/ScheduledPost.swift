import Federation
import TupleSpace

/// A post that will be published later: `("scheduled", name, time, map)` in `BlogSpaces.own`. Its id is the tuple's.
package struct ScheduledPost: Equatable, Sendable, Identifiable {
    package var id = TupleID.zero
    package var by: AccountName
    package var time: WallTime {
        // The poll will be open as long as before.
        didSet {
            let end = time + pollLength(from: oldValue)
            draft.details.endPoll(at: end)
        }
    }
    package var draft: Draft
    /// The audience that was decided when the post was scheduled. Records of programs and of earlier releases have none.
    package var audience: Audience?
    /// Whether an attachment is being converted. The index knows this; it is not stored.
    package var awaitsConversion = false
    /// Whether the post could not be published at its time. The post then waits until the author publishes or moves it.
    package var isHeld = false
    /// A number that tells apart posts with the same content, because transactions find tuples by their content.
    private var mark: UInt64

    package init(by name: AccountName, _ draft: Draft, at time: WallTime, mark: UInt64 = .random(in: 0..<1 << 62)) {
        by = name
        self.draft = draft
        self.time = time
        self.mark = mark
    }

    private func pollLength(from start: WallTime) -> TimeSpan {
        draft.details.poll?.end.since(start) ?? .zero
    }

    /// How long the poll will be open.
    package var pollSeconds: Int { Int((pollLength(from: time) + .milliseconds(500)).wholeSeconds) }

    /// Whether the post was not published at its time.
    package func isMissed(at now: WallTime) -> Bool { isHeld || !awaitsConversion && time + Self.defaultDelay < now }

    /// The time that publishing takes at most while all servers run.
    private static let defaultDelay = TimeSpan.minutes(1)

    package var template: Template { record(by: by).template }
}

extension ScheduledPost {
    /// Returns nil also for a record that is no valid post.
    package init?(_ record: PersonalRecord, id: TupleID) {
        guard record.kind == .scheduled, record.isWellFormed, let time = record[.time].time,
            let entries = record[.map].entries, let message = (entries["message"] ?? entries["text"])?.text,
            let visibility = Visibility(rawValue: entries["visibility"]?.text ?? Visibility.public.rawValue)
        else { return nil }
        draft = Draft(
            message: message, topic: entries["topic"]?.text, inReplyTo: entries["answers"]?.tupleID)
        let details = entries["details"]?.entries ?? []
        draft.choice = Audience(visibility, storedWith: details)
        draft.addressesParent = entries["only-named"] != .bool(true)
        draft.details = PostDetails(details, isDraft: true)
        if let post = entries["quoted"]?.tupleID, let url = entries["quoted-address"]?.text, url.utf8.count <= 2_048 {
            draft.quoted = QuotedAddress(post, url: url)
        }
        draft.quotePolicy = entries["quote-policy"]?.text.flatMap(QuotePolicy.init) ?? .everybody
        audience = entries["audience"].map(Audience.init(stored:))
        self.id = id
        by = record.by
        self.time = time
        mark = entries["mark"]?.unsigned ?? 0
        isHeld = entries["held"] == .bool(true)
    }

    package func record(by name: AccountName) -> PersonalRecord {
        // Servers of the first releases publish no record without a message. They would lose the quote, and let everybody quote the post.
        let isForAllServers = draft.quoted == nil && draft.quotePolicy == .everybody
        let post = Value.map([
            isForAllServers ? "message" : "text": .string(draft.message), "topic": draft.topic.map { .string($0) },
            "answers": draft.inReplyTo.map { .id($0) }, "visibility": .string(draft.visibility.rawValue),
            "only-named": draft.addressesParent ? nil : .bool(true), "details": draft.details.value(for: draft.choice),
            "mark": .unsigned(mark), "audience": audience?.value,
            "held": isHeld ? .bool(true) : nil,
            "quoted": draft.quoted.map { .id($0.post) },
            "quoted-address": draft.quoted.map { .string($0.url) },
            "quote-policy": draft.quotePolicy == .everybody ? nil : .string(draft.quotePolicy.rawValue),
        ])
        return PersonalRecord.scheduled(by: name, time: .time(time), map: post)
    }
}
