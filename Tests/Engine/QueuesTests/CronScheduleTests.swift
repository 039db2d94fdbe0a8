import Foundation
import Repository
import Queues
import Testing

/// The cases on which the packages for all languages agree.
@Suite("A cron schedule")
struct CronScheduleTests {
    private struct Case: Decodable {
        var cron: String
        var zone: String?
        var after: String?
        var next: String?
    }

    private static var cases: [Case] {
        get throws {
            let file = Repository.url("Tests/Clients/cron.json")
            return try JSONDecoder().decode([Case].self, from: Data(contentsOf: file))
        }
    }

    private func milliseconds(_ text: String) throws -> UInt64 {
        let date = try #require(ISO8601DateFormatter().date(from: text))
        return UInt64(date.timeIntervalSince1970 * 1_000)
    }

    @Test("is due at the times in the clients' shared test cases, and refuses their invalid expressions")
    func cases() throws {
        let cases = try Self.cases
        #expect(cases.count > 50)
        for one in cases {
            let name = "\(one.cron) in \(one.zone ?? "UTC")"
            guard let after = one.after, let next = one.next else {
                #expect(throws: (any Error).self, "\(name)") { try CronSchedule(one.cron, zone: one.zone ?? "UTC") }
                continue
            }
            let schedule = try CronSchedule(one.cron, zone: one.zone ?? "UTC")
            let due = Date(timeIntervalSince1970: TimeInterval(schedule.next(after: try milliseconds(after))) / 1_000)
            #expect(ISO8601DateFormatter().string(from: due) == next, "\(name) after \(after)")
        }
    }
}
