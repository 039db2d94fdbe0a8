import TupleSpace

/// The record of a failed attempt: `[job's id, number, error, traceback]` in the queue's space of errors.
///
/// A second tuple, `[job's id, error]`, is for workers of earlier releases, which count those. The number is stored because older records expire.
struct FailedAttempt: Equatable, Sendable {
    /// From 1.
    var number: Int
    var error: String
    var traceback: String

    /// - Returns: nil if no attempt of the job has failed.
    static func last(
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
}
