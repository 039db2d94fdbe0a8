/// An `EventLoop` as a task executor. A task that prefers this executor runs on the loop's thread.
///
/// While such a task computes, all connections of the loop wait. Other tasks can move to the loop, too, if they share an actor with it.
/// Jobs do not retain their executor, so keep this object in a static constant, like its loop.
public final class LoopTasks: TaskExecutor {
    private let loop: EventLoop

    public init(_ loop: EventLoop) { self.loop = loop }

    public func enqueue(_ job: consuming ExecutorJob) { loop.add(.taskJob(UnownedJob(job), asUnownedTaskExecutor())) }
}
