import Foundation
import TupleSpace

/// Reads a job's state from its tuples, for servers without the verb `state`.
struct LegacyJobState {
    let actions: QueueActions
    private var store: any TupleStore { actions.store }
    private var spaces: QueueSpaces { actions.spaces }

    func state(of id: TupleID) async throws(Failure) -> JobState {
        var state = JobState(id: id)
        let tuple = try await actions.tupleID(of: id)
        // A job ends in the same transaction that writes its result. So it is found in one place, if this one comes first.
        let located = try await store.locate(tuple, in: spaces.jobs).tuple
        if let located, case .job(let text, _)? = QueuedTuple(located.stored.tuple) {
            state.job = text
            try await describe(located, in: &state)
        } else {
            try await describeEnd(of: tuple, in: &state)
        }
        guard state.status != .unknown else { return state }
        state.addedAt = Date(timeOf: id)
        let last = try await FailedAttempt.last(of: tuple, in: spaces, of: store)
        state.error = state.error ?? last?.error
        state.traceback = last.flatMap { $0.traceback.isEmpty ? nil : $0.traceback }
        state.attempts = (last?.number ?? 0) + (state.status == .running || state.status == .done ? 1 : 0)
        if state.status == .failed { state.attempts = max(state.attempts, 1) }
        return state
    }

    private func describe(_ located: LocatedTuple, in state: inout JobState) async throws(Failure) {
        guard case .hidden(let hidden) = located else { return state.status = .waiting }
        guard hidden.reservation == nil else {
            state.dueAt = Date(timeIntervalSinceNow: Double(hidden.milliseconds) / 1_000)
            return state.status = .delayed
        }
        state.status = .running
        let id = Value.job(hidden.stored.id)
        guard let record = try await record(of: id, texts: 3, in: spaces.running) else { return }
        (state.startedAt, state.worker, state.progress) = (record.time, record.texts[0], record.texts[2])
    }

    private func describeEnd(of tuple: TupleID, in state: inout JobState) async throws(Failure) {
        let id = Value.string(state.id.description)
        if let result = try await record(of: id, texts: 1, in: spaces.results) {
            (state.status, state.finishedAt, state.result) = (.done, result.time, result.texts[0])
        } else if let failure = try await record(of: .string(tuple.description), texts: 2, in: spaces.failed) {
            (state.status, state.finishedAt) = (.failed, failure.time)
            (state.job, state.error) = (failure.texts[0], failure.texts[1])
        }
    }

    /// Reads the tuple that has the job's id and so many strings.
    private func record(
        of id: Value, texts count: Int, in space: String
    ) async throws(Failure) -> (time: Date, texts: [String])? {
        let template = Template([.literal(id)] + Array(repeating: .type(.string), count: count))
        let found = try await store.read(template, from: space, timeout: .none, consistency: .linearizable)
        guard let stored = found.tuple else { return nil }
        let texts: [String] = stored.tuple.fields.dropFirst().map {
            if case .string(let text) = $0 { text } else { "" }
        }
        return (Date(timeOf: stored.id), texts)
    }
}

extension Date {
    fileprivate init(timeOf id: TupleID) { self.init(timeIntervalSince1970: Double(id.milliseconds) / 1_000) }
}
