import BlogModel
import TupleSpace

/// A tuple with which a program gives readers the text of a post.
enum WrittenPost {
    case post(Post)
    /// The warning, poll and picture descriptions of a post, or an earlier version of it.
    case addition(Post, PostDetails)
    /// A transaction takes the text from a variable, so the text is unknown until the transaction is applied.
    case unknown

    /// The spaces that can have such tuples.
    static let spaces = [BlogSpaces.posts, BlogSpaces.relations]

    /// All posts that an operation may write. The switches have no `default`, so a new way to write tuples must be added here.
    static func all(in operation: Operation) -> [WrittenPost] {
        switch operation {
        case .write(let space, let tuple), .writeLeased(let space, let tuple, _), .replace(let space, _, let tuple):
            WrittenPost(tuple.fields, in: space).map { [$0] } ?? []
        case .leave(let will): will.compactMap { WrittenPost($0.tuple.fields, in: $0.space) }
        case .statement(let transaction): transaction.alternatives.flatMap(all(in:))
        // The verbs themselves write only to the spaces of queues.
        case .job(let request): request.transaction?.alternatives.flatMap(all(in:)) ?? []
        case .keyed(_, _, let inner): all(in: inner)
        case .openSession, .endSession, .expireSessions, .raiseLevel, .renew, .takeByID, .takeAll, .take, .cancel,
            .release, .releaseLater, .reserve, .reservation, .setPolicy, .setToken, .removeToken, .clear, .limitMemory,
            .limitDisk,
            .dropHeld, .dropHidden, .acknowledge:
            []
        }
    }

    private static func all(in alternative: Transaction.Alternative) -> [WrittenPost] {
        alternative.steps.compactMap { step in
            switch step {
            case .write(let space, let tuple, _), .writeHidden(let space, let tuple, _, _):
                WrittenPost(tuple, in: space)
            case .replace(let number, let tuple):
                alternative.space(readBy: number).flatMap { WrittenPost(tuple, in: $0) }
            case .take, .takeIfAny, .read, .absent: nil
            }
        }
    }

    private init?(_ fields: [Value], in space: String) {
        if space == BlogSpaces.posts, let post = Post(StoredTuple(id: .zero, tuple: Tuple(fields))) {
            self = .post(post)
            return
        }
        func post(_ author: AccountName, _ message: String) -> Post {
            Post(id: .zero, user: author, topic: .none, message: message)
        }
        switch space == BlogSpaces.relations ? Fact(fields) : nil {
        case .details(let author, _, let details)?: self = .addition(post(author, ""), details)
        case .edit(let author, _, let message, let details)?: self = .addition(post(author, message), details)
        default: return nil
        }
    }

    private init?(_ tuple: Transaction.TupleExpression, in space: String) {
        guard Self.spaces.contains(space) else { return nil }
        // Nil stands for a variable. An id or a sum is a number, and its value does not matter here.
        let known = tuple.fields.map { field -> Value? in
            switch field {
            case .value(let value): value
            case .id, .sum: .int(0)
            case .formal: nil
            }
        }
        for shape in Self.shapes where shape.space == space && shape.fields.count == known.count {
            guard shape.fields.indices.allSatisfy({ shape.allows(known[$0], at: $0) }) else { continue }
            guard shape.texts.allSatisfy({ known[$0] != nil }) else {
                self = .unknown
                return
            }
            self.init(zip(known, shape.fields).map { $0 ?? $1 }, in: space)
            return
        }
        return nil
    }

    private struct Shape {
        var space: String
        /// A sample, whose values stand in for variables.
        var fields: [Value]
        /// The positions of the fields that must be known.
        var texts: [Int]

        /// Whether a tuple of this shape may have the value. Only facts have a tag.
        func allows(_ value: Value?, at position: Int) -> Bool {
            guard let value else { return true }
            if position == 0, space == BlogSpaces.relations { return value == fields[position] }
            switch (value, fields[position]) {
            case (.string, .string), (.int, .int), (.map, .map): return true
            default: return false
            }
        }
    }

    private static let shapes = [
        Shape(
            space: BlogSpaces.posts, fields: PostTuple.plain(user: "", topic: "", message: "").fields, texts: [1, 2]),
        Shape(space: BlogSpaces.relations, fields: Fact.details(by: "", post: .zero, PostDetails()).fields, texts: [3]),
        Shape(
            space: BlogSpaces.relations, fields: Fact.edit(by: "", post: .zero, message: "", PostDetails()).fields,
            texts: [3, 4]),
    ]
}

extension Transaction.Alternative {
    /// The space of the guard or step with this number; nil unless it is a read.
    package func space(readBy number: Int) -> String? {
        if number == 0, case .read(let space, _) = guarded { return space }
        guard number > 0, number <= steps.count, case .read(let space, _) = steps[number - 1] else { return nil }
        return space
    }
}
