import CVersion
import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace
import WebBasics

/// The rest of Mastodon's API for moderators: figures, and blocklists.
struct AdminSiteRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        // Sign-up asks for no e-mail address. So there is nothing to block, and nobody can add anything.
        for list in ["email_domain_blocks", "canonical_email_blocks", "ip_blocks"] {
            routes.onModeration(.get, "v1/admin/\(list)", needs: "read:\(list)") { call, _ in call.respond([]) }
            routes.onModeration(.post, "v1/admin/\(list)", needs: "write:\(list)") { _, _ in
                throw APIError.invalid("this server has no such list. Suspend accounts instead")
            }
        }
        routes.onModeration(.post, "v1/admin/measures", needs: "read") { call, _ in
            call.respond(.array(try call.parameters.all("keys").compactMap { try measure($0, call.parameters) }))
        }
        routes.onModeration(.post, "v1/admin/dimensions", needs: "read") { call, _ in
            call.respond(.array(call.parameters.all("keys").compactMap(Self.dimension)))
        }
        // How many people come back is not counted.
        routes.onModeration(.post, "v1/admin/retention", needs: "read") { call, _ in call.respond([]) }
    }

    /// A figure for each day from `start_at` to `end_at`. Only new accounts are counted by day.
    private func measure(_ key: String, _ parameters: Parameters) throws -> JSON? {
        guard key == "new_users", let start = try parameters.time("start_at"),
            let end = try parameters.time("end_at"), start <= end,
            end.since(start).wholeDays < 366
        else { return nil }
        var counts: [UInt64: Int] = [:]
        for account in accounts.people(like: "", limit: .max) {
            counts[clock.time(of: account.id).dayNumber, default: 0] += 1
        }
        func total(_ days: ClosedRange<UInt64>) -> Int { days.reduce(0) { $0 + counts[$1, default: 0] } }
        let (days, length) = (start.dayNumber...end.dayNumber, end.since(start).wholeDays + 1)
        let former = days.lowerBound >= length ? total(days.lowerBound - length...days.lowerBound - 1) : 0
        return [
            "key": .string(key), "unit": nil, "total": .string(String(total(days))),
            "human_value": .string(String(total(days))), "previous_total": .string(String(former)),
            "data": .array(
                days.map { number in
                    [
                        "date": .string(Timestamp.precise(WallTime(dayNumber: number))),
                        "value": .string(String(counts[number, default: 0])),
                    ]
                }),
        ]
    }

    private static func dimension(_ key: String) -> JSON? {
        guard key == "software_versions" else { return nil }
        return [
            "key": .string(key),
            "data": [
                [
                    "key": "starling", "human_key": "Starling", "value": .string(STARLING_VERSION),
                    "human_value": .string(STARLING_VERSION),
                ]
            ],
        ]
    }
}
