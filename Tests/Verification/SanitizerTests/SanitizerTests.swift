import CStarlingSockets
import Foundation
import Synchronization
import Testing

/// The tests share this between threads on purpose. Whether that is safe is what they show.
private final class Shared<Value>: @unchecked Sendable {
    var value: Value

    init(_ value: Value) { self.value = value }
}

private final class Lock: Sendable {
    let mutex = Mutex(())
}

/// Calls the closure on two new threads, with each one's number, and waits for both.
private func onTwoThreads(_ body: @escaping @Sendable (Int) -> Void) {
    let threads = (0..<2).map { number in
        var thread = pthread_t()
        let work = Unmanaged.passRetained(Shared<() -> Void> { body(number) })
        let start: @convention(c) (UnsafeMutableRawPointer?) -> UnsafeMutableRawPointer? = { context in
            if let context { Unmanaged<Shared<() -> Void>>.fromOpaque(context).takeRetainedValue().value() }
            return nil
        }
        #expect(pthread_create(&thread, nil, start, work.toOpaque()) == 0)
        return thread
    }
    for thread in threads { pthread_join(thread, nil) }
}

@Suite("The thread sanitizer")
struct AnnotationTests {
    @Test("reports no race for a mutex that threads have to wait for")
    func contended() {
        let (count, lock, turns) = (Shared(0), Lock(), 200)
        onTwoThreads { _ in
            for _ in 0..<turns {
                lock.mutex.withLock { _ in
                    count.value += 1
                    usleep(100)
                }
            }
        }
        #expect(count.value == 2 * turns)
    }

    @Test("reports no race for a continuation that is resumed before its task suspends")
    func resumedEarly() async {
        let count = Shared(0)
        let isResumed = Atomic(false)
        await withCheckedContinuation { continuation in
            Thread.detachNewThread {
                count.value += 1
                continuation.resume()
                isResumed.store(true, ordering: .relaxed)
            }
            // A relaxed load orders nothing for the sanitizer.
            while !isResumed.load(ordering: .relaxed) { sched_yield() }
        }
        #expect(count.value == 1)
    }
}

/// script/sanitize runs each of these alone, and fails unless the sanitizer reports it.
@Suite(
    "Planted faults",
    .enabled(if: ProcessInfo.processInfo.environment["STARLING_PLANTED_FAULTS"] != nil, "script/sanitize runs this"))
struct PlantedFaults {
    private let limits = starling_http_limits(field_bytes: 100, head_bytes: 100, fields: 1)

    @Test("Swift writes one byte after its buffer")
    func overflowInSwift() {
        let buffer = UnsafeMutablePointer<UInt8>.allocate(capacity: 8)
        defer { buffer.deallocate() }
        buffer[8] = 1
    }

    @Test("the HTTP parser is told of one byte too many")
    func overflowInCPlusPlus() {
        let (parser, buffer) = (
            starling_http_parser_new(false, limits), UnsafeMutablePointer<UInt8>.allocate(capacity: 8)
        )
        defer { starling_http_parser_free(parser) }
        defer { buffer.deallocate() }
        buffer.initialize(repeating: UInt8(ascii: "A"), count: 8)
        _ = starling_http_parse(parser, starling_bytes(start: buffer, count: 9))
    }

    @Test("two threads write one variable")
    func raceInSwift() {
        let count = Shared(0)
        onTwoThreads { _ in count.value += 1 }
    }

    @Test("two threads write one variable, each under a mutex of its own")
    func raceUnderTwoMutexes() {
        let (count, locks) = (Shared(0), [Lock(), Lock()])
        onTwoThreads { number in locks[number].mutex.withLock { _ in count.value += 1 } }
    }

    @Test("two threads use one HTTP parser")
    func raceInCPlusPlus() {
        let parser = Shared(starling_http_parser_new(false, limits))
        defer { starling_http_parser_free(parser.value) }
        onTwoThreads { _ in
            Array("\r\n".utf8).withUnsafeBytes {
                _ = starling_http_parse(parser.value, starling_bytes(start: $0.baseAddress, count: $0.count))
            }
        }
    }
}
