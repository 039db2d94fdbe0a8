import TupleSpace

/// The record of a failed attempt: `[job's id, number, error, traceback]` in the queue's space of errors.
///
/// A second tuple, `[job's id, error]`, is for workers of earlier releases, which count those. The number is stored because older records expire.
package struct FailedAttempt: Equatable, Sendable {
    /// From 1.
    package var number: Int
    package var error: String
    package var traceback: String

    package init(number: Int, error: String, traceback: String) {
        self.number = number
        self.error = error
        self.traceback = traceback
    }

    /// - Returns: nil if no attempt of the job has failed.
    package static func last(
        of id: TupleID, in spaces: QueueSpaces, of store: any TupleStore
    ) async throws(Failure) -> FailedAttempt? {
        let job = TemplateField.literal(.string(id.description))
        let short = Template([job, .type(.string)])
        let count = Int(clamping: try await store.count(short, in: spaces.errors).count)
        guard count > 0 else { return nil }
        func newest(_ template: Template) async throws(Failure) -> [Value] {
            try await store.readAll(template, from: spaces.errors, page: Page(limit: 1, order: .newest))
                .tuples.first?.tuple.fields ?? []
        }
        let long = try await newest(Template([job, .type(.int), .type(.string), .type(.string)]))
        if long.count == 4, case .int(let number) = long[1], number >= count, case .string(let error) = long[2],
            case .string(let traceback) = long[3]
        {
            return FailedAttempt(number: Int(clamping: number), error: error, traceback: traceback)
        }
        guard case .string(let error)? = try await newest(short).last else { return nil }
        return FailedAttempt(number: count, error: error, traceback: "")
    }

    /// - Parameter pause: the milliseconds until the retry, or nil if there is none.
    package func steps(recording id: TupleID, in spaces: QueueSpaces, pause: UInt64?) -> [Transaction.Step] {
        let lease = pause.map { Timeout.milliseconds($0 + QueueTimes.errorMilliseconds) } ?? QueueTimes.failed
        let job = Value.string(id.description)
        let tuples = [
            Tuple([job, .string(error)]), Tuple([job, .int(Int64(number)), .string(error), .string(traceback)]),
        ]
        return tuples.map { .write(space: spaces.errors, .init($0), lease: lease) }
    }
}
