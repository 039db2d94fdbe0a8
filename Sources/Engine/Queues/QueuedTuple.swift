import TupleSpace

/// A tuple in a queue's space of jobs.
package enum QueuedTuple: Equatable, Sendable {
    case job(String, JobOptions)
    /// The tick of a schedule, with the id of the schedule's tuple and its due time in ms since 1970.
    case tick(schedule: Int64, due: Int64)

    /// Returns nil if the tuple is neither a job nor a tick.
    package init?(_ tuple: Tuple) {
        let fields = tuple.fields
        switch (fields.first, fields.count) {
        case (.string("job"), 2):
            guard case .string(let text) = fields[1] else { return nil }
            self = .job(text, JobOptions())
        case (.string("job"), 4):
            guard case .string(let text) = fields[1], case .string(let word) = fields[2],
                let priority = JobPriority(rawValue: word), case .map(let map) = fields[3]
            else { return nil }
            self = .job(text, JobOptions(priority: priority, map: map))
        case (.string("tick"), 3):
            guard case .int(let schedule) = fields[1], case .int(let due) = fields[2] else { return nil }
            self = .tick(schedule: schedule, due: due)
        default: return nil
        }
    }

    package var tuple: Tuple {
        switch self {
        // Workers of earlier releases understand only this form.
        case .job(let text, JobOptions()): Tuple([.string("job"), .string(text)])
        case .job(let text, let options):
            Tuple([.string("job"), .string(text), .string(options.priority.rawValue), .map(options.map)])
        case .tick(let schedule, let due): Tuple([.string("tick"), .int(schedule), .int(due)])
        }
    }
}
