import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import TupleSpace

/// Ends each `NewsPause`. If the event has changed meanwhile, its news post is written anew, and so notifies the listeners.
package struct HeldNews: BlogService {
    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    package func isDue() async -> Bool {
        // Until there are accounts, anybody can write such a record.
        guard index.read({ !$0.accounts.isEmpty }) else { return false }
        return (try? await pauses(overAt: clock.now).isEmpty) == false
    }

    package func release(_ permit: JobPermit) async throws {
        let ended = try await pauses(overAt: permit.clockTime)
        // A pause may be newer than the permit.
        try await database.catchUp(.local)
        for pause in ended {
            var update = NewsUpdate(pauseSteps: [pause.taken])
            if pause.holdsChange, let id = index.read({ $0.limited.news(of: pause.event).last }) {
                update.former = try await database.storedPost(id)
                update.next = update.former
                update.next?.details.news?.isSilent = false
                update.pauseSteps.append(pause.renewed(at: clock.now).written)
            }
            var transaction = BlogTransaction(federating: .nothing).charged(to: pause.sender).essential
            update.add(to: &transaction)
            try await database.commitUnlessChanged(transaction)
        }
    }

    private func pauses(overAt now: WallTime) async throws -> [NewsPause] {
        try await database.readAll(NewsPause.template(), from: BlogSpaces.settings).compactMap(NewsPause.init)
            .filter { $0.isOver(at: now) }
    }
}
