import Foundation
import Localization
import RecordCoding
import TupleSpace

/// A moderator's action against an account, with its appeal: `("decision", name, map)` in `BlogSpaces.reports`.
@usableFromInline package struct Decision: Equatable, Sendable, Identifiable {
    @usableFromInline package enum Kind: String, Sendable {
        case warning
        /// Only followers get the account's posts and notifications. Mastodon calls this `silence`.
        case limit
        case suspension
        case deletedPost = "deleted post"

        /// Whether the effect continues until the decision ends.
        package var lasts: Bool { self == .limit || self == .suspension }
    }

    /// The id of the decision's first tuple. The answer to an appeal writes a new tuple, to notify the person again.
    @usableFromInline package internal(set) var id = TupleID.zero
    package var name: AccountName
    package var kind: Kind
    /// Only the staff learns this name.
    package var moderator: AccountName
    /// The moderator's message to the person.
    package var text = ""
    package var rules: [CitedRule] = []
    /// The time at which the decision ends by itself.
    package var until: WallTime?
    /// The time at which it expired, or was lifted, withdrawn or replaced.
    package var ended: WallTime?
    package var appeal: Appeal?
    /// The deleted post, and the beginning of its text. A notice about many posts has neither.
    package var post: TupleID?
    package var excerpt = ""
    /// The posts of the report that led to the decision.
    package var reportedPosts: [TupleID] = []
    /// The id of the first limit that this one continues.
    package var since: TupleID?
    /// A change finds its tuple by the fields, so two decisions with the same moderator and text must still differ.
    private var nonce: UInt64?
    /// The fields as they were read. A change fails if the tuple no longer has them.
    package private(set) var stored: [Value] = []

    package init(_ kind: Kind, about name: AccountName, by moderator: AccountName) {
        self.kind = kind
        self.name = name
        self.moderator = moderator
        nonce = UInt64.random(in: 0...UInt64(Int64.max))
    }

    package var isInForce: Bool { kind.lasts && ended == nil }
    package var hasOpenAppeal: Bool { appeal?.state == .pending }

    package func canAppeal(_ clock: BlogClock) -> Bool {
        let deadline = clock.time(of: id) + .days(BlogLimits.appealDays)
        return appeal == nil && ended == nil && (kind.lasts || clock.now < deadline)
    }

    /// The latest news about the decision, for the person whom it concerns.
    package var phrase: Phrase {
        switch (appeal?.state, kind) {
        case (.approved?, _): Phrase("Your appeal was approved.")
        case (.rejected?, _): Phrase("Your appeal was rejected.")
        case (_, .warning): Phrase("The moderators have sent you a warning.")
        case (_, .limit): Phrase("The moderators have limited your account.")
        case (_, .suspension): Phrase("The moderators have suspended your account.")
        case (_, .deletedPost) where post == nil: Phrase("The moderators have deleted posts that you wrote.")
        case (_, .deletedPost): Phrase("The moderators have deleted one of your posts.")
        }
    }

    /// Follows the answer to an appeal if a later limit or suspension has replaced the decision.
    package static var replacementNotice: Phrase { Phrase("A later decision is still in force.") }

    // MARK: - The tuple

    package enum Column: Int, CaseIterable { case user, map }
    package static let layout = RecordLayout<Column>(
        "decision", in: BlogSpaces.reports, limits: .servers(.full, .onePer("decision")),
        onAccountDeletion: .remove(whereNamedIn: [.user]),
        afterRestore: .fromLatestState)

    package static func template(about name: AccountName?) -> Template {
        layout.template([.user: name.map { .name($0) }])
    }

    package init?(_ tuple: StoredTuple) {
        let fields = tuple.tuple.fields
        guard let row = Self.layout.row(fields), let name = row[.user].name, let entries = row[.map].entries,
            let kind = entries["kind"]?.text.flatMap(Kind.init)
        else { return nil }
        self.init(kind, about: name, by: entries["by"]?.name ?? "")
        id = entries["id"]?.tupleID ?? tuple.id
        stored = fields
        text = entries["text"]?.text ?? ""
        excerpt = entries["excerpt"]?.text ?? ""
        until = entries["until"]?.time
        ended = entries["ended"]?.time
        since = entries["since"]?.tupleID
        post = entries["post"]?.tupleID
        nonce = entries["nonce"]?.unsigned
        appeal = entries["appeal"].flatMap(Appeal.init)
        if case .list(let list)? = entries["posts"] { reportedPosts = list.compactMap { $0.tupleID } }
        if case .list(let list)? = entries["rules"] { rules = list.compactMap(CitedRule.init) }
    }

    package var fields: [Value] {
        let map = Value.map([
            "id": id == .zero ? nil : .id(id), "kind": .string(kind.rawValue), "by": .name(moderator),
            "text": .string(text), "rules": .list(rules.map(\.value)), "until": until.map { .time($0) },
            "ended": ended.map { .time($0) },
            "since": since.map(Value.id), "post": post.map(Value.id), "excerpt": post == nil ? nil : .string(excerpt),
            "appeal": appeal?.value, "nonce": nonce.map(Value.unsigned),
            "posts": reportedPosts.isEmpty ? nil : .list(reportedPosts.map { .id($0) }),
        ])
        return Self.layout.fields {
            switch $0 {
            case .user: .name(name)
            case .map: map
            }
        }
    }

    package var written: Transaction.Step { .write(fields, to: BlogSpaces.reports) }
    package var removal: Transaction.Step { .take(space: BlogSpaces.reports, .init(exactly: stored)) }
}

/// A person's request to take a decision back. Each decision can have one.
package struct Appeal: Equatable, Sendable {
    package enum State: String, Sendable {
        case pending, approved, rejected
    }

    package var text: String
    package var state = State.pending
    package var answer = ""

    package init(text: String, state: Appeal.State = State.pending, answer: String = "") {
        self.text = text
        self.state = state
        self.answer = answer
    }

    var value: Value {
        .map(["text": .string(text), "state": .string(state.rawValue), "answer": .string(answer)])
    }
}

extension Appeal {
    init?(_ value: Value) {
        guard let entries = value.entries, let state = entries["state"]?.text.flatMap(State.init) else { return nil }
        self.init(text: entries["text"]?.text ?? "", state: state, answer: entries["answer"]?.text ?? "")
    }
}

extension Decision {
    /// The rules and the end, for places that show only text.
    package var terms: [Phrase] {
        let cited = rules.map { Phrase("Rule: \($0.text.sentence)") }
        guard let until else { return cited }
        return cited + [Phrase("It ends on \(Self.text(ofTime: until)).")]
    }

    /// For example `2027-01-03 18:45 UTC`.
    package static func text(ofTime time: WallTime) -> String {
        let text = Date(timeIntervalSince1970: Double(time.seconds)).description
        return "\(text.prefix(16)) UTC"
    }
}
