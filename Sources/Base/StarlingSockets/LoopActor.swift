/// An actor that runs on an event loop, so that the compiler keeps other threads away from its state.
public protocol LoopActor: Actor {
    nonisolated var loop: EventLoop { get }
}

extension LoopActor {
    public nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    /// Runs the closure on the actor later. Any thread may call this. Unlike tasks, the closures keep their order.
    public nonisolated func post(_ body: @escaping @Sendable (isolated Self) -> Void) {
        loop.execute { self.assumeIsolated(body) }
    }

    /// Runs the closure on the actor after a delay, and retains the actor until then. Any thread may call this.
    public nonisolated func post(after delay: Duration, _ body: @escaping @Sendable (isolated Self) -> Void) {
        loop.execute(after: delay) { self.assumeIsolated(body) }
    }
}
