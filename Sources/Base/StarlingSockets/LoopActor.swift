/// An actor that runs on an event loop, so that the compiler keeps other threads away from its state.
public protocol LoopActor: Actor {
    nonisolated var loop: EventLoop { get }
}

extension LoopActor {
    public nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    /// Queues the closure for the actor, from any thread. Posted closures run first in, first out, which separate tasks do not promise.
    public nonisolated func post(_ body: @escaping @Sendable (isolated Self) -> Void) {
        loop.execute { self.assumeIsolated(body) }
    }

    /// Schedules the closure for the actor, from any thread. The timer keeps the actor alive during the delay.
    public nonisolated func post(after delay: Duration, _ body: @escaping @Sendable (isolated Self) -> Void) {
        loop.execute(after: delay) { self.assumeIsolated(body) }
    }
}
