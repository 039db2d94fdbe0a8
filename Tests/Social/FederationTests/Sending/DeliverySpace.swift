import Testing
import TupleSpace

@testable import Federation

/// The records that a scheduler's steps have written.
struct DeliverySpace {
    var hosts: [HostRecord] = []
    var late: [LateRecord] = []
    var reached: [ReachedRecord] = []
    var settled: SettledRecord?
    var writes = 0

    mutating func apply(_ steps: [Transaction.Step]) {
        #expect(steps.count <= Limits.steps - 10)
        if !steps.isEmpty { writes += 1 }
        for step in steps {
            switch step {
            case .takeIfAny(_, let template), .take(_, let template):
                let wanted = template.fields.map { field -> Value? in
                    if case .plain(.literal(let value)) = field { value } else { nil }
                }
                func fits(_ fields: [Value]) -> Bool {
                    fields.count == wanted.count && zip(fields, wanted).allSatisfy { $1 == nil || $0 == $1 }
                }
                hosts.removeAll { fits($0.fields) }
                if wanted.first == .string("late") { late.removeAll { .id($0.entry) == wanted[2] && fits($0.fields) } }
                if wanted.first == .string("reached") { reached.removeAll { fits($0.fields) } }
                if settled.map({ fits($0.fields) }) == true { settled = nil }
            case .write(_, let tuple, _):
                let fields = tuple.fields.compactMap { field -> Value? in
                    if case .value(let value) = field { value } else { nil }
                }
                if let host = HostRecord(fields) { hosts.append(host) }
                if let record = LateRecord(fields) { late.append(record) }
                if let record = ReachedRecord(fields) { reached.append(record) }
                if let record = SettledRecord(fields) { settled = record }
            default: Issue.record("\(step)")
            }
        }
        #expect(Set(hosts.map(\.host)).count == hosts.count)
    }

    func record(_ host: String) -> HostRecord? { hosts.first { $0.host == host } }
}
