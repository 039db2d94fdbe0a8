import Federation
import TestReceiver
import Testing
import TupleJSON

@testable import TestGateway

@Suite("The rules and responses of authors on GoToSocial")
struct RemoteConsentTests {
    private let notes = "https://b.example/notes"
    private let asks = #""content":"Rain","interactionPolicy":{"canAnnounce":{"manualApproval":"as:Public"}}"#

    private func followBea(authorOf post: String, _ both: Exchange) async throws {
        let bea = try await both.site.ask("GET", "/api/v1/statuses/\(post)").value(at: "account.id")
        _ = try await both.site.ask("POST", "/api/v1/accounts/\(bea)/follow")
        try await both.send("Accept", try await both.arrival("Follow", [:]).value(at: "id"))
    }

    private func page(of post: String, _ both: Exchange) async throws -> String {
        try await both.site.ada.get("/@bea@b.example/\(post)").body
    }

    @Test("pages and apps refuse a forbidden boost")
    func forbidden() async throws {
        try await Exchange.use { both in
            let id = try await both.create(1, #""content":"No","interactionPolicy":{"canAnnounce":{"always":[]}}"#)
            let refusal = try await both.site.app.ask("POST", "/api/v1/statuses/\(id)/reblog")
            #expect(refusal.status == 403 && refusal.body.contains("limited who can boost"))
            try await both.expect(
                "statuses/\(id)", ["interaction_policy.can_reblog.automatic_approval": #"["author"]"#])
            let page = try await page(of: id, both)
            #expect(page.contains("limited who can boost") && !page.contains("\(id)/boost"))
        }
    }

    @Test("a boost waits for the author's Accept, and then goes out with it")
    func accepted() async throws {
        try await Exchange.use { both in
            let id = try await both.create(1, asks)
            _ = try await both.site.ask("POST", "/api/v1/statuses/\(id)/reblog")
            let boost = try await both.arrival("Announce", ["approvedBy": "null"]).value(at: "id")
            try await both.expect("statuses/\(id)", ["reblogged": "true", "reblogs_count": "0"])
            try await both.expect("statuses/\(id)/reblogged_by", ["0": "null"])
            #expect(try await page(of: id, both).contains("Your boost is waiting"))
            try await both.send("Accept", boost, #","result":"https://b.example/ok""#)
            try await both.arrival("Announce", ["id": boost, "approvedBy": "https://b.example/ok"])
            try await both.expect("statuses/\(id)", ["reblogs_count": "1"])
        }
    }

    @Test("only the author's Reject undoes a boost")
    func rejected() async throws {
        try await Exchange.use { both in
            try await both.peer.follow("ada", by: "eve", both.site.client)
            let id = try await both.create(1, #""content":"Rain""#)
            _ = try await both.site.ask("POST", "/api/v1/statuses/\(id)/reblog")
            let boost = try await both.arrival("Announce", [:]).value(at: "id")
            for name in ["eve", "bea"] {
                try await both.send("Reject", boost, by: name)
                try await both.expect("statuses/\(id)", ["reblogged": "\(name == "eve")"])
            }
            try await both.arrival("Undo", ["object.id": boost])
        }
    }

    @Test("a remote boost counts only with an approval of that very boost")
    func remoteBoosts() async throws {
        try await Exchange.use { both in
            try await followBea(authorOf: try await both.create(9, #""content":"Hi""#), both)
            let (bea, cy) = (TestPeer.id(of: "bea"), TestPeer.id(of: "cy"))
            for number in 1...2 {
                let approval = "https://b.example/ok/\(number)"
                both.serve("/notes/\(number)", Exchange.note(number, asks, by: "cy"))
                both.serve(
                    "/ok/\(number)", #"{"id":"\#(approval)","type":"Accept","actor":"\#(cy)","object":"\#(bea)/2"}"#)
                let boost =
                    #"{"id":"\#(bea)/\#(number)","type":"Announce","actor":"\#(bea)","object":"\#(notes)/\#(number)","approvedBy":"\#(approval)"}"#
                _ = try await both.peer.send(try JSONText.parse(boost), by: bea, to: both.site.client)
                try await eventually("the approval is fetched") {
                    both.peer.requests.contains { $0.target == "/ok/\(number)" }
                }
            }
            try await both.expect("statuses/\(try await both.find(2))", ["reblogs_count": "1"], waits: true)
            try await both.expect("statuses/\(try await both.find(1))", ["reblogs_count": "0"])
        }
    }

    @Test("a followed author's Accept brings a reply into the thread, and a Reject removes it")
    func replies() async throws {
        try await Exchange.use { both in
            let id = try await both.create(
                1, #""content":"Ask","interactionPolicy":{"canReply":{"manualApproval":"as:Public"}}"#)
            try await followBea(authorOf: id, both)
            // The second note replies to Cy, so Bea has no say.
            for number in 2...3 {
                let members = #""content":"Yes","inReplyTo":"\#(notes)/\#(number - 1)""#
                both.serve("/notes/\(number)", Exchange.note(number, members, by: "cy"))
                try await both.send("Accept", "\(notes)/\(number)", #","target":"\#(notes)/1""#)
            }
            try await both.expect(
                "statuses/\(id)/context", ["descendants.0.uri": "\(notes)/2", "descendants.1": "null"])
            try await both.send("Reject", "\(notes)/2")
            try await both.expect("statuses/\(id)", ["replies_count": "0"])
        }
    }

    @Test("the pages say that some instances ignore a removal and a suspension")
    func notices() async throws {
        try await Exchange.use { both in
            for path in ["/@ada/followers", "/admin/people"] {
                let page = try await both.site.ada.get(path)
                #expect(page.body.contains("GoToSocial"), "\(path)")
            }
            let following = try await both.site.ada.get("/@ada/following")
            #expect(!following.body.contains("GoToSocial"))
        }
    }
}
