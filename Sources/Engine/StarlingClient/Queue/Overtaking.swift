import Queues
import Synchronization
import TupleSpace

/// A job that fails or is put off returns to its old place, before all newer jobs. A few such jobs could keep a worker busy for ever. So after
/// each of them, the worker takes the next job that is newer than all those it has put back.
final class Overtaking: Sendable {
    private struct State {
        /// The newest job that was put back, by priority. Nil stands for jobs without options.
        var newest: [JobPriority?: TupleID] = [:]
        /// The priorities of the jobs that no other one has overtaken yet.
        var owed: [JobPriority?] = []
    }

    /// The most bytes of a job that can overtake. The request repeats its text.
    private static let longestText = 100_000
    private let state = Mutex(State())

    func notePutBack(_ job: TakenJob) {
        let priority = job.held.held?.tuple.fields.count == 2 ? nil : job.options.priority
        state.withLock { state in
            state.newest[priority] = max(job.id, state.newest[priority] ?? job.id)
            state.owed.append(priority)
        }
    }

    /// The transaction that takes a newer job, or nil if it is the turn of the oldest one.
    func transaction(in queue: Queue) async throws(Failure) -> Transaction? {
        let owed = state.withLock { state in state.owed.popLast().map { (priority: $0, after: state.newest[$0]) } }
        guard let owed else { return nil }
        let template = Template(QueueTaking.jobFields(.type(.string), priority: owed.priority))
        let page = try await queue.store.readAll(
            template, from: queue.spaces.jobs, page: Page(limit: 1, after: owed.after))
        guard case .string(let text)? = page.tuples.first?.tuple.fields[1], text.utf8.count <= Self.longestText else {
            return nil
        }
        return QueueTaking.preferring(text, priority: owed.priority, in: queue.spaces)
    }
}
