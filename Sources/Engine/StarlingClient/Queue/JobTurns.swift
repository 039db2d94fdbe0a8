/// Lets a worker's jobs run together, or one of them alone.
actor JobTurns {
    private var running = 0
    private var isAlone = false
    /// In the order in which they asked.
    private var waiting: [(isAlone: Bool, continuation: CheckedContinuation<Void, Never>)] = []

    /// Waits until a job may run. Call `end` afterwards.
    func begin(alone: Bool) async {
        await withCheckedContinuation { continuation in
            waiting.append((alone, continuation))
            admit()
        }
    }

    func end() {
        running -= 1
        admit()
    }

    private func admit() {
        while let next = waiting.first, running == 0 || !next.isAlone && !isAlone {
            waiting.removeFirst()
            (running, isAlone) = (running + 1, next.isAlone)
            next.continuation.resume()
        }
    }
}
