import Testing
import TupleJSON

@testable import TestGateway

@Suite("Events of other instances")
struct RemoteEventTests {
    private let start = #""startTime":"2030-03-01T19:00:00-08:00""#

    private func content(of id: String, _ both: Exchange) async throws -> String {
        try await both.expect("statuses/\(id)", ["poll": "null"]).value(at: "content")
    }

    @Test("they show their local time and their whole place, once")
    func facts() async throws {
        let zone = #""timezone":"America/Los_Angeles""#
        let table: [(members: String, words: String)] = [
            (start, "Friday, Mar 1, 2030, 19:00 (UTC-8)"),
            (#"\#(start),"timezone":"No/Where","endTime":"2030-03-02T05:00:00Z""#, "19:00 – 21:00 (UTC-8)"),
            (#""startTime":"2030-03-02T03:00:57.000Z",\#(zone)"#, "Mar 1, 2030, 19:00 (Los Angeles, UTC-8)"),
            (#""startTime":"2030-03-01T19:00:00",\#(zone)"#, "Mar 1, 2030, 19:00 (Los Angeles, UTC-8)"),
            (
                #"\#(start),"location":{"name":"Hut","address":{"streetAddress":"1 Elm\nRoad","postalCode":"12","addressLocality":"Ojai"}}"#,
                "📍 Hut, 1 Elm Road, 12 Ojai"
            ),
            (
                #"\#(start),"location":[{"name":"<Hut>","address":"<Hut>, Ojai"},{"type":"VirtualLocation","url":"https://c.example/j"}]"#,
                #"📍 &lt;Hut&gt;, Ojai · <a target="_blank" href="https://c.example/j""#
            ),
            (#""startTime":"soon","location":{"name":"Hut"}"#, "Hut"),
        ]
        try await Exchange.use { both in
            for (number, row) in table.enumerated() {
                let id = try await both.create(number, #""name":"Walk",\#(row.members)"#, type: "Event")
                let html = try await content(of: id, both)
                #expect(html.contains(row.words) && !html.contains("2030-03"), "\(html)")
            }
        }
    }

    @Test("an update cancels them, in apps and on the page")
    func cancellation() async throws {
        try await Exchange.use { both in
            let (members, notice) = (#""name":"Walk",\#(start)"#, "This event is cancelled.")
            let id = try await both.create(1, members, type: "Event")
            #expect(try await !content(of: id, both).contains(notice))
            let cancelled = Exchange.toAda + members + #","ical:status":"CANCELLED""#
            try await both.send("Update", Exchange.note(1, cancelled, type: "Event"))
            try await eventually("apps get the cancellation") { try await content(of: id, both).contains(notice) }
            #expect(try await both.site.ada.get("/posts/\(id)").body.contains(">Cancelled<"))
        }
    }
}
