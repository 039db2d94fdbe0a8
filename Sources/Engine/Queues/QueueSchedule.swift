import TupleSpace

/// A schedule that adds a job to a queue again and again.
public struct QueueSchedule: Equatable, Sendable {
    public var name: String
    public var cron: String
    public var zone: String
    public var text: String
    public var options: JobOptions

    public init(name: String, cron: String, zone: String, text: String, options: JobOptions) {
        self.name = name
        self.cron = cron
        self.zone = zone
        self.text = text
        self.options = options
    }

    /// Returns nil if the tuple is no schedule.
    package init?(_ tuple: Tuple) {
        let fields = tuple.fields
        guard fields.count == 6, case .string("schedule") = fields[0], case .string(let name) = fields[1],
            case .string(let cron) = fields[2], case .string(let zone) = fields[3], case .string(let text) = fields[4],
            case .map(let map) = fields[5]
        else { return nil }
        var priority = JobPriority.normal
        if case .string(let word)? = map.first(where: { $0.key == "priority" })?.value {
            priority = JobPriority(rawValue: word) ?? .normal
        }
        self.init(
            name: name, cron: cron, zone: zone, text: text,
            options: JobOptions(priority: priority, map: map.filter { $0.key != "priority" }))
    }
}

extension QueueActions {
    package func schedules() async throws(Failure) -> [QueueSchedule] {
        let template = Template([.literal(.string("schedule")), .any, .any, .any, .any, .any])
        return try await store.readAllPages(template, from: spaces.control).compactMap { QueueSchedule($0.tuple) }
    }
}
