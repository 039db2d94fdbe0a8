import Queues
import Timeouts
import TupleSpace

extension QueueJob {
    /// The time between two checks whether a running job was cancelled.
    private static let pauseBetweenChecks = Duration.seconds(1)

    /// Waits for the job's function. Cancels it if it takes longer than the limit or the grace, or the job is cancelled or lost. It may ignore that.
    func result(of running: Task<String, any Error>, within limit: Duration?, in worker: QueueWorker) async -> Result<
        String, any Error
    > {
        let first = min(
            limit ?? Self.pauseBetweenChecks, worker.rules.grace ?? Self.pauseBetweenChecks, Self.pauseBetweenChecks)
        if let result = await running.result(within: first) { return result }
        // A check may take as long as an outage, and must hold up neither the result nor the time limit.
        // The first task that ends wins. The others are cancelled, and their sleeps then throw before they yield.
        let (ends, source) = AsyncStream.makeStream(of: Result<String, any Error>.self)
        let rivals = [
            Task<Void, any Error> { source.yield(await running.result) },
            Task<Void, any Error> {
                guard let limit else { return }
                try await Task.sleep(for: limit - first)
                source.yield(.failure(TookTooLong(limit: limit)))
            },
            Task<Void, any Error> {
                guard let grace = worker.rules.grace else { return }
                try await worker.state.waitOut(grace)
                source.yield(.failure(GraceIsOver()))
            },
            Task<Void, any Error> {
                try await Task.sleep(for: Self.pauseBetweenChecks - first)
                while true {
                    if let error = await interruption() {
                        source.yield(.failure(error))
                        return
                    }
                    try await Task.sleep(for: Self.pauseBetweenChecks)
                }
            },
        ]
        defer { for rival in rivals { rival.cancel() } }
        for await end in ends {
            if case .failure(let error) = end,
                error is TookTooLong || error is JobCancelled || error is JobLost || error is GraceIsOver
            {
                running.cancel()
            }
            return end
        }
        return await running.result
    }

    /// Why the function must end; nil if it may go on. An expired session is no reason, because the ticket outlives it.
    private func interruption() async -> (any Error)? {
        do {
            switch try await queue.actions.send(.check, ["ticket": ticket]).status {
            case .cancelled?: return JobCancelled()
            case .lost?: return JobLost()
            default: return nil
            }
        } catch {
            return error == .closed ? JobLost() : nil
        }
    }
}
