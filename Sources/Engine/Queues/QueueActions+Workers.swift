import TupleSpace

/// A worker that has reported lately.
package struct ListedWorker: Equatable, Sendable {
    package var name: String
    /// The number of jobs that it runs.
    package var jobs: Int
}

/// Each worker keeps `["worker", name]` in the queue's control space, so that admins also see idle ones. Jobs do not depend on these tuples.
extension QueueActions {
    /// The workers, sorted by name. Those of 0.2.0 and earlier do not report, and programs that send the verbs need not.
    package func workers() async throws(Failure) -> [ListedWorker] {
        var jobs: [String: Int] = [:]
        for record in try await store.readAllPages(Template([.type(.int), .any, .any, .any]), from: spaces.running) {
            guard case .string(let name) = record.tuple.fields[1] else { continue }
            // The name may end in "(4 at once)".
            jobs[name.split(separator: " ").prefix(2).joined(separator: " "), default: 0] += 1
        }
        let template = Template([.literal(.string("worker")), .type(.string)])
        let workers = try await store.readAllPages(template, from: spaces.control).compactMap {
            report -> ListedWorker? in
            guard case .string(let name) = report.tuple.fields[1] else { return nil }
            return ListedWorker(name: name, jobs: jobs[name] ?? 0)
        }
        return workers.sorted { $0.name < $1.name }
    }
}
