import BlogIndexing
import BlogStore
import Federation
import Localization
import TupleSpace

/// Applies one row of an import through the services. It never changes a follow, mute or note that the user has already.
struct RowWriter: BlogService {
    enum Outcome: Equatable {
        case added, unchanged
        case failed(Phrase)

        var failure: Phrase? { if case .failed(let reason) = self { reason } else { nil } }
    }

    let imports: ImportService
    let row: ImportRow
    let user: SignedInUser
    var database: BlogDatabase { imports.database }
    private var relationships: RelationshipService { imports.relationships }

    /// - Parameter isLast: whether the row may wait no longer.
    /// - Returns: nil if the row has to wait.
    /// - Throws: if a later attempt may succeed; `signedOut` if the row no longer waits.
    func write(_ finding: RemoteFinding, isLast: Bool) async throws -> Outcome? {
        let handle = row.kind == .block ? imports.subjects.handle(of: row) : nil
        do {
            switch (finding, row.kind) {
            case (.silence, _) where !isLast:
                if let handle { try await block(handle: handle) }
                return nil
            case (.post(let id), .bookmark) where index.read({ $0.access(for: user.reader).allows(id) }):
                try await database.set(.bookmark(by: user.name, post: id), true, as: user)
                return .added
            case (.person(let name), let kind) where kind != .bookmark:
                return try await write(about: name, isLast: isLast)
            default:
                if let handle { return try await block(handle: handle) }
                if finding == .silence { return .failed(Phrase("Entries whose instance could not be reached")) }
                if row.kind == .bookmark { return .failed(Phrase("Bookmarks of posts that are not here")) }
                return .failed(Phrase("People on other instances who were not found"))
            }
        } catch let problem as BlogError where problem.kind != .signedOut {
            guard isLast || ![.notReady, .outOfOrder, .conflict].contains(problem.kind) else { throw problem }
            return .failed(problem.phrase)
        } catch let failure as Failure where isLast || failure.code == .limitReached {
            return .failed(Phrase(verbatim: failure.message))
        }
    }

    private func write(about name: AccountName, isLast: Bool) async throws -> Outcome? {
        let present = relationships.relationship(of: user.name, to: name)
        switch row.kind {
        case .block: try await block(name)
        case .mute:
            guard !present.isMuting else { return .unchanged }
            if let end = row.options.mutedUntil, end <= clock.now { return .failed(Phrase("Mutes that have ended")) }
            let seconds = row.options.mutedUntil.map { $0.since(clock.now).wholeSeconds + 1 }
            try await relationships.mute(name, hearsThem: row.options.hearsMuted, seconds: seconds, as: user)
        case .follow:
            guard !present.isFollowing, !present.hasAsked else { return .unchanged }
            guard !present.isBlocking else { return .failed(Phrase("Follows of people you block")) }
            // The old instance would reject the follow after it was counted as a success.
            if let successor = imports.subjects.unconfirmedSuccessor(of: name) {
                return .failed(Phrase("\(name) has moved. Follow \(successor) instead."))
            }
            try await relationships.follow(name, present.followOptions.adding(row.options), as: user)
        case .list: return try await addToList(name)
        case .note:
            guard present.note.isEmpty else { return .unchanged }
            try await relationships.note(row.detail, on: name, as: user)
        case .recommendation:
            guard !present.isEndorsed else { return .unchanged }
            if try await isFollowWaiting() || present.hasAsked, !isLast { return nil }
            try await imports.accounts.endorse(name, true, as: user)
        case .bookmark, .other: return .unchanged
        }
        return .added
    }

    private func isFollowWaiting() async throws -> Bool {
        try await imports.queue.isWaiting(ImportRow(.follow, row.address), of: user.name)
    }

    private func addToList(_ name: AccountName) async throws -> Outcome? {
        guard let list = row.list else {
            return .failed(Phrase("People who could not be added to a list or collection"))
        }
        let isMissing = index.read {
            $0.personal.list(list, of: user.name) != nil
                && $0.personal.members(ofList: list, of: user.name)[name] == nil
        }
        guard isMissing else { return .unchanged }
        guard try await !isFollowWaiting() else { return nil }
        try await relationships.add([name], toList: list, as: user)
        return .added
    }

    // MARK: - Blocks

    /// Blocks the first actor who arrives with the row's handle. Nobody can be told of this yet.
    @discardableResult
    private func block(handle: AccountName) async throws -> Outcome {
        guard !index.read({ $0.people.blocks(user.name, handle) }) else { return .unchanged }
        let fact = Fact.block(by: user.name, handle)
        let steps: [Transaction.Step] = [
            .absent(space: fact.space, .init(fact.template)), .write(fact.fields, to: fact.space),
        ]
        try await database.commitUnlessChanged(BlogTransaction(as: user, steps, federating: .nothing))
        return .added
    }

    /// Blocks an actor, in place of `block(handle:)`, and tells their instance.
    private func block(_ name: AccountName) async throws {
        let handle = imports.subjects.handle(of: row) ?? name
        let early = Fact.block(by: user.name, handle)
        var transaction = BlogTransaction(for: user, federating: .nothing)
        if handle == name {
            let found = transaction.add(.read(space: early.space, .init(early.template)))
            var entry = OutboxEntry(.block, by: user.name.text, isByServer: true)
            entry.to = [name.text]
            transaction.add(entry.step(object: found.id))
            if index.read(\.federation.isOn) { try await database.commitUnlessChanged(transaction) }
        }
        try await relationships.relate(name, .block, true, as: user)
        // The handle may also be the key of another actor, whom the user blocks, too.
        guard handle != name, index.read({ $0.federation.account(of: handle) == nil }) else { return }
        transaction.add(.takeIfAny(space: early.space, .init(early.template)))
        try await database.commit(transaction)
    }
}
