import ByteCoding
import FileSystems
import Glibc
import TupleFiles
import TupleSpace

/// Compares the work that commands are charged with the processor time that they take.
struct PriceComparison {
    let folder: String
    let level: UInt32

    private static let tuples = 30_000
    private static let text =
        "The ferry left the harbour at seven, and we watched the starlings gather above the old pier."
    private static let everydayPatterns = [
        #"^uploads/\d{4}/\d{2}/[0-9a-f-]{36}/.*\.pdf$"#, "invoice-[0-9a-f]{32}", #"\.(pdf|jpe?g)$"#,
        #"[\w.+-]+@[\w-]+\.[a-z]{2,10}"#, "holiday.{0,40}draft",
    ]
    private static let costlyPatterns = ["0[0-9a-f/-]{40}z", "[aeiou0-4].{0,200}[a-m5-9].{200}#"]

    /// Each command has two entries, whose names are its kind, its description, and `charged` or `measured`, joined by semicolons.
    func report() throws -> Report {
        var run = Run(driver: Driver(level: level))
        searchFiles(&run)
        useLargeTuples(&run)
        useJobs(&run)
        try searchPosts(&run)
        wakeNobody(&run)
        return run.report
    }

    private func searchFiles(_ run: inout Run) {
        var random = SplitMix(seed: 1)
        for number in 0..<Self.tuples {
            let id = [8, 4, 4, 4, 12].map { String(random.next() | 1 << 63, radix: 16).suffix($0) }.joined(
                separator: "-")
            run.write([.string("uploads/2027/01/\(id)/holiday-\(number).png")], to: "files")
        }
        run.measure("everyday;a prefix, among 30,000 file names", .take([.prefix("z")], from: "files"))
        for (kind, patterns) in [("everyday", Self.everydayPatterns), ("costly", Self.costlyPatterns)] {
            for pattern in patterns { run.measure("\(kind);`\(pattern)`", .take([.regex(pattern)], from: "files")) }
        }
    }

    private func useLargeTuples(_ run: inout Run) {
        let page = Value.string(String(repeating: Self.text, count: 20))
        for number in 0..<5_000 { run.write([.list([.int(Int64(number)), page]), page], to: "pages") }
        run.measure("everyday;passing over 5,000 lists of 2 KB", .take([.any, .prefix("z")], from: "pages"))
        run.measure("everyday;a word, among 5,000 texts of 2 KB", .take([.any, .regex("Zebra")], from: "pages"))
        run.write([.list(Array(repeating: .null, count: 500_000)), .null], to: "lists")
        run.measure("costly;passing over a list of 500,000 values", .take([.any, .prefix("z")], from: "lists"))
        for kilobytes in [40, 1_000] {
            let field = Value.string(String(repeating: "x", count: kilobytes * 1_000))
            let write = Transaction.Step.write(space: "large \(kilobytes)", .init([.value(field)]), lease: .forever)
            run.measure("everyday;a transaction that writes \(kilobytes) KB", .steps([write]))
            run.measure("everyday;taking that tuple of \(kilobytes) KB", .take([.any], from: "large \(kilobytes)"))
        }
    }

    private func useJobs(_ run: inout Run) {
        let jobs = Value.list((0..<200).map { .string("mail \($0)") })
        run.measure("everyday;adding 200 jobs", .job(JobRequest(.add, queue: "mails", ["jobs": jobs])))
        let take = Transaction.Step.take(space: "files", .init([.plain(.any)]))
        run.measure("everyday;a transaction of 500 takes", .steps(Array(repeating: take, count: 500)))
    }

    private func searchPosts(_ run: inout Run) throws {
        for number in 0..<Self.tuples {
            run.write([.string("user\(number % 2)"), .string("topic\(number % 2)"), .string(Self.text)], to: "blog")
        }
        let search = Operation.take([.any, .any, .prefix("z")], from: "blog")
        run.measure("priced as on disk;a prefix, among 30,000 posts in memory", search)
        // After a read error, searches would find nothing, and their times would mislead.
        let files = TupleFolder(folder, files: PosixFileSystem(), settings: .init()) { fatalError($0) }
        if let move = run.driver.machine.beginMove(keeping: 0, inStepsOf: .max), let result = try files.perform(move) {
            run.driver.machine.finish(result)
        }
        while run.driver.machine.hasCopies { run.driver.machine.evict(atMost: Self.tuples) }
        precondition(run.driver.machine.tuplesInFile == Self.tuples, "the posts have not moved to the file")
        run.measure("everyday;a prefix, among 30,000 posts on disk", search)
        let disjoint: [TemplateField] = [.literal(.string("user0")), .literal(.string("topic1")), .any]
        run.measure("costly;two values of those posts that never meet", .take(disjoint, from: "blog"))
    }

    private func wakeNobody(_ run: inout Run) {
        run.driver.acknowledges = false
        for pattern in [#"\w+-N\.pdf"#, "report-N|draft-N"] {
            for number in 0..<500 {
                let template = Template([.regex(pattern.replacing("N", with: "\(number)"))])
                run.send(.take(space: pattern, template: template, timeout: .forever, holds: false))
            }
            let write = Operation.write(space: pattern, tuple: Tuple([.string("user-ann/holiday.png")]))
            run.measure("everyday;a write while 500 takes wait for `\(pattern)`", write)
        }
    }
}

private struct Run {
    var driver: Driver
    var report = Report()

    mutating func send(_ operation: Operation) { driver.apply(driver.command(Driver.encode(operation))) }
    mutating func write(_ fields: [Value], to space: String) { send(.write(space: space, tuple: Tuple(fields))) }

    /// Reports the median of seven runs.
    mutating func measure(_ name: String, _ operation: Operation) {
        var times = Samples()
        for _ in 0..<7 {
            let batch = driver.command(Driver.encode(operation))
            let start = Self.processorTime
            driver.apply(batch)
            times.add(Self.processorTime - start)
        }
        report.add("\(name);charged", Double(driver.applied.work))
        report.add("\(name);measured", times.median)
    }

    private static var processorTime: Duration {
        var time = timespec()
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
    }
}

extension Operation {
    fileprivate static func take(_ fields: [TemplateField], from space: String) -> Operation {
        .take(space: space, template: Template(fields), timeout: .none, holds: false)
    }

    fileprivate static func steps(_ steps: [Transaction.Step]) -> Operation {
        .statement(Transaction([.init(.always, steps)]))
    }
}
