/// Goes through the schedules of all queues, in steps that are short enough for the replica's thread.
package struct ScheduleScan: Sendable {
    private var space: Int = 0
    private var last: TupleID?
    package private(set) var isDone: Bool = false

    /// A step ends after this work, or after so many queues and tuples.
    private static let work: Int = 1_000_000
    private static let items: Int = 100
    /// It also matches other tuples of a schedule's size, so that a search passes over none.
    private static let template = [TemplateField](repeating: .any, count: StoredSchedule.template().count)

    package init() {}

    /// The next schedules that a server may repair.
    package mutating func next(in machine: StateMachine) -> [ScheduleState] {
        let count = machine.featureLevel >= FeatureLevels.scheduleRepair ? machine.tuples.spaces.count : 0
        let draft = JobPlanner(machine, caller: .keeper, session: 0, WorkAllowance(misses: .max))
        var (found, items): ([ScheduleState], Int) = ([], 0)
        while space < count, items < Self.items, draft.planner.allowance.used < Self.work {
            if let queue = queueName(in: machine).map({ StoredQueue($0, draft) }) {
                items += 1
                if Self.schedulersMayAddJobs(queue, machine),
                    let id = try? draft.find(
                        Self.template, in: queue.control, Page(limit: 1, after: last), toTake: false
                    ).first
                {
                    if let state = try? ScheduleRepair(queue: queue).state(of: id) { found.append(state) }
                    last = id
                    continue
                }
            }
            (space, last) = (space + 1, nil)
        }
        isDone = space >= count
        return found
    }

    /// Nil unless the present space may have schedules.
    private func queueName(in machine: StateMachine) -> String? {
        let (name, suffix) = (machine.tuples.spaces.names[space], StoredQueue.controlSuffix.utf8)
        guard name.suffix(suffix.count).elementsEqual(suffix),
            machine.tuples.count(inSpace: UInt16(space), fields: Self.template.count) > 0
        else { return nil }
        return String(decoding: name.dropLast(suffix.count), as: UTF8.self)
    }

    /// Otherwise, somebody who may not add jobs could write a schedule's tuple, and let a server add its tick.
    private static func schedulersMayAddJobs(_ queue: StoredQueue, _ machine: StateMachine) -> Bool {
        func clauses(_ space: String) -> [[Condition]] {
            machine.rights.policy(of: Array(space.utf8).withUnsafeBytes(machine.tuples.spaces.number(of:)))?.write
                .clauses ?? []
        }
        let control = clauses(queue.control)
        return clauses(queue.jobs).allSatisfy { needed in control.contains { $0.allSatisfy(needed.contains) } }
    }
}
