extension Task {
    /// Waits for the task for a limited time. The task goes on in any case, so it may be one that ignores cancellation,
    /// such as a call to a disk that hangs.
    /// - Parameter timeout: nil to wait until the task ends or the caller is cancelled.
    /// - Returns: nil if there is no result in time, or if the caller was cancelled.
    package func result(within timeout: Duration?) async -> Result<Success, Failure>? {
        // A task group would wait for the task to end.
        let (results, source) = AsyncStream.makeStream(of: Result<Success, Failure>.self)
        Task<Void, Never> { source.yield(await self.result) }
        let timer = timeout.map { timeout in
            Task<Void, any Error> {
                try await Task<Never, Never>.sleep(for: timeout)
                source.finish()
            }
        }
        defer { timer?.cancel() }
        for await result in results { return result }
        return nil
    }

    /// Like `result(within:)`, but throws the task's error.
    package func value(within timeout: Duration?) async throws(Failure) -> Success? {
        try await result(within: timeout)?.get()
    }
}

/// Runs work, and cancels it when the time is up. This returns only after the work has ended, so the work must end soon
/// after its cancellation. For other work, use `Task.value(within:)`.
/// - Returns: nil if the work did not end in time.
package func withTimeout<Value: Sendable, Problem: Error>(
    _ timeout: Duration, _ work: @escaping @Sendable () async throws(Problem) -> Value
) async throws(Problem) -> Value? {
    let first = await withTaskGroup(of: Result<Value, Problem>?.self) { group in
        group.addTask {
            do throws(Problem) { return .success(try await work()) } catch { return .failure(error) }
        }
        group.addTask {
            // Only cancellation ends the sleep early, and then the caller has stopped waiting.
            try? await Task.sleep(for: timeout)
            return nil
        }
        defer { group.cancelAll() }
        return await group.next() ?? nil
    }
    return try first?.get()
}
