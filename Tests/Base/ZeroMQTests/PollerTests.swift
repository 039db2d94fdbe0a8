import Synchronization
import Testing
import ZeroMQ

@Suite("Poller and waker")
struct PollerTests {
    let context: Context
    init() throws { context = try Context() }

    @Test("A waker wakes the poller, many wakes count as one, and draining resets it")
    func waker() throws {
        let waker = try Waker()
        let poller = Poller()
        let item = poller.add(fileDescriptor: waker.fileDescriptor)
        #expect(try poller.wait(milliseconds: 0) == 0)
        for _ in 0..<1000 { waker.wake() }
        #expect(try poller.wait(milliseconds: 0) == 1)
        #expect(poller.isReadable(item))
        waker.drain()
        #expect(try poller.wait(milliseconds: 0) == 0)
        waker.wake()
        #expect(try poller.wait(milliseconds: 0) == 1, "a wake after draining counts again")
    }

    @Test("A wake from another thread ends the wait")
    func wakeFromOtherThread() throws {
        let waker = try Waker()
        let poller = Poller()
        _ = poller.add(fileDescriptor: waker.fileDescriptor)
        try startThread(named: "waking") { waker.wake() }
        #expect(try poller.wait(milliseconds: 60_000) == 1)
    }

    @Test("No wake is lost between a thread that adds work and one that drains")
    func noLostWake() throws {
        let waker = try Waker()
        let queue = WorkQueue()
        let total = 20_000
        try startThread(named: "producer") {
            for _ in 0..<total {
                queue.add()
                waker.wake()
            }
        }
        let poller = Poller()
        _ = poller.add(fileDescriptor: waker.fileDescriptor)
        var seen = 0
        while seen < total {
            guard try poller.wait(milliseconds: 60_000) == 1 else { break }
            waker.drain()
            seen += queue.takeAll()
        }
        #expect(seen == total)
    }

    @Test("A removed item is no longer polled, and its slot is reused")
    func removal() throws {
        let (first, second) = (try Waker(), try Waker())
        let poller = Poller()
        let a = poller.add(fileDescriptor: first.fileDescriptor)
        let b = poller.add(fileDescriptor: second.fileDescriptor)
        first.wake()
        poller.remove(a)
        #expect(try poller.wait(milliseconds: 0) == 0)
        second.wake()
        #expect(try poller.wait(milliseconds: 0) == 1)
        #expect(poller.isReadable(b))
        let c = poller.add(fileDescriptor: first.fileDescriptor)
        #expect(try poller.wait(milliseconds: 0) == 2)
        #expect(poller.isReadable(c))
    }

    @Test("Polling fails on a socket whose context has ended, even after a receive has reported that")
    func ended() throws {
        let context = try Context()
        let (router, _) = try boundRouter(context)
        let poller = Poller()
        _ = poller.add(router)
        let frame = Frame()
        #expect(try !router.receive(into: frame))
        context.shutdown()
        #expect(throws: ZeroMQError.self) { try router.receive(into: frame) }
        #expect(throws: ZeroMQError.self) { try poller.wait(milliseconds: 60_000) }
        router.close()
    }
}

private final class WorkQueue: Sendable {
    private let count = Mutex(0)
    func add() { count.withLock { $0 += 1 } }
    func takeAll() -> Int {
        count.withLock { count in
            defer { count = 0 }
            return count
        }
    }
}
