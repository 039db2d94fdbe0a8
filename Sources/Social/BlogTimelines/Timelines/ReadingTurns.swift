import BlogModel
import Semaphores

/// Bounds the memory of the posts that all requests have read and not yet sent. Only a few requests make large responses at a time. The others
/// wait without their posts, and callers take turns. Ordinary pages do not wait for large ones.
package struct ReadingTurns: Sendable {
    /// The size of posts is unknown until they are read, so the reading has a limit, too. The number of connections bounds both queues.
    private let batches = FairSemaphore(permits: 16, queueLimit: nil)
    let large: FairSemaphore

    package init(large permits: Int) {
        // A request that waits for something else, such as another instance, must not keep its turn for ever.
        large = FairSemaphore(permits: permits, queueLimit: nil, longestHold: .seconds(30))
    }

    /// Reads a part of a response.
    /// - Parameter body: returns the part and its estimated size. It is called again after a wait, so it must change nothing.
    func read<Part>(_ body: () async throws -> (Part, bytes: Int)) async throws -> Part {
        let request = RequestScope.current
        if request?.turn != nil { return try await body().0 }
        let small = try await batches.run(for: request?.caller ?? "") { () -> Part? in
            let (part, bytes) = try await body()
            // Streams and background work do not keep what they read.
            guard let request else { return part }
            RequestScope.noteRead(bytes: bytes)
            return request.readBytes + bytes <= ResponseLimits.smallBytes ? part : nil
        }
        if let small { return small }
        try await RequestScope.awaitTurn(at: large)
        return try await body().0
    }
}
