import Logging
import StarlingClient

let jobs = InMemoryTupleStore().queue("jobs")
let soon = Timeout.milliseconds(1)
var done = 0

try await jobs.add("first")
done += try await jobs.work(timeout: soon, logger: Logger(label: "jobs")) { $0.text }
try await jobs.add("second")
done += try await jobs.worker(timeout: soon, logger: .init(label: "jobs")) { $0.text }.run()
try await jobs.add("third")
done += try await jobs.work(timeout: soon, attempts: 1) { _ in throw PermanentError("no photo") }
print("\(done) jobs are done")
