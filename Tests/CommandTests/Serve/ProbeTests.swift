import ClusterStatus
import Foundation
import Synchronization
import Testing
import Waiting

@testable import starling

@Suite("A server tries its health")
struct ProbeTests {
    @Test(
        "A part that hangs fails its check after 10 s, needs a restart after a minute, and gets no second probe",
        arguments: ProbeBook.Part.allCases)
    func hangs(_ stuck: ProbeBook.Part) {
        var (book, begun) = (ProbeBook(), 0)
        var (failed, fatal): (Int?, Int?)
        for seconds in stride(from: 0, to: 100, by: ProbeBook.tickSeconds) {
            for part in book.tick() { if part == stuck { begun += 1 } else { book.finished(part) } }
            if book.failures.keys.elementsEqual([stuck.check]) { failed = failed ?? seconds }
            if book.reasonToRestart != nil { fatal = fatal ?? seconds }
        }
        #expect(begun == 1 && failed == 10 && fatal == 60)
        book.finished(stuck)
        #expect(book.failures.isEmpty && book.reasonToRestart == nil)
    }

    @Test("The disk's probe leaves no file, measures the room, and reports an error", arguments: [true, false])
    func disk(exists: Bool) async throws {
        let directory = NSTemporaryDirectory() + "probe-\(UUID())"
        if exists { try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true) }
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let (probe, (outcomes, source)) = (DiskProbe(), AsyncStream.makeStream(of: DiskProbe.Outcome.self))
        try probe.start(in: directory) { source.yield($0) }
        defer { probe.stop() }
        probe.begin()
        let outcome = try #require(await outcomes.first { _ in true })
        #expect(outcome.error == (exists ? nil : "No such file or directory") && (outcome.bytes > 0) == exists)
        #expect(FileManager.default.subpaths(atPath: directory) ?? [] == [])
        var book = ProbeBook()
        book.finished(.disk, error: outcome.error)
        #expect((book.failures[.diskResponds] == nil) == exists)
    }

    @Test("A log that nobody reads stops no thread, keeps its first lines, and counts the others")
    func blockedLog() async throws {
        let reader = DispatchSemaphore(value: 0)
        let written = Mutex<[String]>([])
        let writer = LogWriter(maximumBytes: 6) { line in
            reader.wait()
            reader.signal()
            written.withLock { $0.append(line) }
        }
        writer.onLoss { writer.add("lost \($0)") }
        #expect(!writer.isBlocked(for: .zero))
        for number in 1...9 { writer.add("\(number)") }
        #expect(writer.droppedLines == 6 && writer.isBlocked(for: .zero) && !writer.isBlocked())
        reader.signal()
        try await eventually("the log goes on") { written.withLock { $0 } == ["1", "2", "3", "lost 6"] }
    }
}
