import Foundation
import Microblog
import TupleJSON
import TupleSpace

/// Writes the missing tuples of a manifest. The same transaction writes a mark `(digest, copy)` for each of them into a separate space. A marked
/// tuple is never imported again, even if somebody has taken it since. So there are no duplicates if a history is imported twice, continued after an
/// interruption, or imported by two people at the same time.
struct HistoryImport {
    static let marks = "imported"
    /// The number of copies in one transaction. Each one takes three steps: look for its mark, write the mark, and write the tuple.
    private static let copiesAtOnce = Limits.steps / 3
    /// The number of bytes in one transaction. The other half is for the marks.
    private static let bytesAtOnce = Limits.statementBytes / 2

    struct Summary: Equatable {
        var written = 0
        var present = 0
        /// Tuples that could not be written, and why.
        var refused = Remarks()
        /// Tuples that an unreadable line may have taken.
        var heldBack = Remarks()

        var total: Int { written + present + refused.count + heldBack.count }
    }

    private struct Mark: Hashable {
        var digest: TupleDigest
        var copy: Int64

        var fields: [Value] { [.bytes(digest.bytes), .int(copy)] }
    }

    private struct Copy {
        var tuple: Tuple
        var mark: Mark
        var isPresent: Bool
    }

    private let store: any TupleStore
    private let progress: (Int) -> Void
    private var marked: Set<Mark> = []
    /// The number of copies of each tuple that exist already.
    private var present: [TupleDigest: Int] = [:]
    private var chunk: [Copy] = []
    private var chunkBytes = 0
    private var summary = Summary()

    /// - Parameter progress: called with the number of copies that have been processed.
    static func run(
        _ manifest: Manifest, to store: any TupleStore, progress: @escaping (Int) -> Void = { _ in }
    ) async throws -> Summary {
        var writing = HistoryImport(store, progress)
        try await writing.look(for: manifest)
        try await manifest.forEach { try await writing.add($0) }
        try await writing.flush()
        return writing.summary
    }

    private init(_ store: any TupleStore, _ progress: @escaping (Int) -> Void) {
        self.store = store
        self.progress = progress
    }

    /// Reads the existing marks first. If another import of the same history runs meanwhile, the transaction finds its new marks.
    private mutating func look(for manifest: Manifest) async throws(Failure) {
        try await store.forEach(Template([.type(.bytes), .type(.int)]), in: Self.marks) { stored in
            guard case .bytes(let bytes) = stored.tuple.fields[0], case .int(let copy) = stored.tuple.fields[1] else {
                return
            }
            let mark = Mark(digest: TupleDigest(bytes: bytes), copy: copy)
            if manifest.copies(of: mark.digest) > 0 { marked.insert(mark) }
        }
        for count in manifest.fieldCounts.sorted() {
            try await store.forEach(Template(Array(repeating: .any, count: count)), in: BlogSpaces.posts) { stored in
                let digest = TupleDigest(stored.tuple)
                if manifest.copies(of: digest) > 0 { present[digest, default: 0] += 1 }
            }
        }
    }

    private mutating func add(_ item: Manifest.Item) async throws(Failure) {
        let bytes = PlainJSON.text(item.tuple).utf8.count
        for number in 1...item.copies {
            let mark = Mark(digest: item.digest, copy: Int64(number))
            let isPresent = present[item.digest, default: 0] >= number
            if marked.contains(mark) {
                summary.present += 1
            } else if let suspect = item.suspect, !isPresent {
                summary.heldBack.add("line \(item.line): line \(suspect) may delete it")
            } else {
                if chunk.count == Self.copiesAtOnce || chunkBytes + bytes > Self.bytesAtOnce { try await flush() }
                chunk.append(Copy(tuple: item.tuple, mark: mark, isPresent: isPresent))
                chunkBytes += bytes
            }
        }
        progress(summary.total)
    }

    private mutating func flush() async throws(Failure) {
        while !chunk.isEmpty {
            do throws(Failure) {
                _ = try await store.run(Transaction([.init(.always, chunk.flatMap(Self.steps))]))
                summary.written += chunk.count { !$0.isPresent }
                summary.present += chunk.count { $0.isPresent }
                chunk = []
            } catch {
                try await goOn(after: error)
            }
        }
        chunkBytes = 0
        progress(summary.total)
    }

    /// Removes the copies from the chunk that need no other attempt.
    private mutating func goOn(after failure: Failure) async throws(Failure) {
        switch failure.code {
        case .notAllowed where chunk.count > 1:
            // One post that the site refuses must not keep out the others.
            for copy in chunk {
                chunk = [copy]
                try await flush()
            }
            return
        case .notAllowed, .tupleTooLarge, .malformed: break
        case .statementFailed:
            // Another import has written one of them meanwhile.
            var left: [Copy] = []
            for copy in chunk where try await !isMarked(copy) { left.append(copy) }
            summary.present += chunk.count - left.count
            guard left.count == chunk.count else {
                chunk = left
                return
            }
            // Otherwise, the tuple and its mark are too large for one transaction. Such a tuple is alone in its chunk.
            guard chunk.count == 1 else { throw failure }
        default: throw failure
        }
        for copy in chunk { summary.refused.add("\(PlainJSON.text(copy.tuple).prefix(80)): \(failure.message)") }
        chunk = []
    }

    private func isMarked(_ copy: Copy) async throws(Failure) -> Bool {
        let mark = Template(copy.mark.fields.map { .literal($0) })
        return try await store.read(mark, from: Self.marks, timeout: .none, consistency: .linearizable).tuple != nil
    }

    private static func steps(_ copy: Copy) -> [Transaction.Step] {
        let expected = Transaction.TemplateExpression(copy.mark.fields.map { .plain(.literal($0)) })
        let mark = Transaction.TupleExpression(copy.mark.fields.map { .value($0) })
        let tuple = Transaction.TupleExpression(PostTuple.cleaned(copy.tuple).fields.map { .value($0) })
        let steps: [Transaction.Step] = [
            .absent(space: marks, expected), .write(space: marks, mark, lease: .forever),
        ]
        return copy.isPresent ? steps : steps + [.write(space: BlogSpaces.posts, tuple, lease: .forever)]
    }
}

extension TupleStore {
    /// Every tuple that matches, the oldest first.
    func forEach(_ template: Template, in space: String, _ body: (StoredTuple) -> Void) async throws(Failure) {
        var pages = PageReader(template, from: space, of: self)
        while let tuples = try await pages.next() { tuples.forEach(body) }
    }
}
