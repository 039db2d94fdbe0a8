import Federation
import TestReceiver
import Testing
import TupleJSON

@testable import TestGateway

@Suite("Polls, quotes, replies and pins across instances")
struct InteractionTests {
    private let posts = "https://blog.example/posts"
    private let notes = "https://b.example/notes"
    private let approval = "https://b.example/approvals/1"

    @Test("people vote in both directions, and new totals are no edit")
    func polls() async throws {
        try await Exchange.use { both in
            let own = try await both.site.post("Tea?", #","poll":{"options":["yes","no"],"expires_in":3600}"#)
            try await both.arrival("Create", ["object.type": "Question", "object.oneOf.1.name": "no"])
            for (number, option) in ["maybe", "no", "yes"].enumerated() {
                try await both.send(
                    "Create", Exchange.note(number, #""name":"\#(option)","inReplyTo":"\#(posts)/\#(own)""#))
            }
            try await both.expect("statuses/\(own)", ["poll.votes_count": "1", "replies_count": "0"])
            try await both.arrival("Update", ["object.oneOf.1.replies.totalItems": "1", "object.updated": "null"])

            func poll(_ votes: Int) -> String {
                #""content":"Milk?","oneOf":[{"name":"oat","replies":{"totalItems":\#(votes)}},{"name":"cow"}]"#
            }
            let id = try await both.create(9, poll(4), type: "Question")
            try await both.expect("polls/\(id)", ["options.0.votes_count": "4", "expires_at": "null"])
            _ = try await both.site.ask("POST", "/api/v1/polls/\(id)/votes", #"{"choices":[0]}"#)
            try await both.arrival("Create", ["object.name": "oat", "object.inReplyTo": "\(notes)/9"])
            try await both.send("Update", Exchange.note(9, Exchange.toAda + poll(7), type: "Question"))
            try await both.expect(
                "statuses/\(id)", ["poll.votes_count": "7", "poll.own_votes": "[0]", "edited_at": "null"])
        }
    }

    @Test("only the remote author accepts, rejects or revokes a local quote")
    func outgoingQuotes() async throws {
        try await Exchange.use { both in
            try await both.peer.follow("ada", by: "eve", both.site.client)
            let quoted = try await both.create(
                1, #""content":"Rain","interactionPolicy":{"canQuote":{"automaticApproval":"as:Public"}}"#)
            let stories: [[(type: String, name: String, state: String)]] = [
                [
                    ("Accept", "eve", "pending"), ("Accept", "bea", "accepted"), ("Delete", "eve", "accepted"),
                    ("Delete", "bea", "revoked"),
                ],
                [("Reject", "eve", "pending"), ("Reject", "bea", "rejected")],
            ]
            for story in stories {
                let id = try await both.site.post("Look", #","quoted_status_id":"\#(quoted)""#)
                let request = try await both.arrival(
                    "QuoteRequest", ["object": "\(notes)/1", "instrument.id": "\(posts)/\(id)"])
                for step in story {
                    let object = step.type == "Delete" ? approval : request.value(at: "id")
                    try await both.send(step.type, object, #","result":"\#(approval)""#, by: step.name)
                    try await both.expect("statuses/\(id)", ["quote.state": step.state])
                    if step.state == "accepted" {
                        try await both.arrival("Update", ["object.quoteAuthorization": approval])
                    }
                }
            }
        }
    }

    @Test("a local post's policy decides on a remote quote, and its author can revoke the approval")
    func incomingQuotes() async throws {
        try await Exchange.use { both in
            let own = try await both.site.post("Rain", #","quote_approval_policy":"followers""#)
            for (number, name) in ["eve", "bea"].enumerated() {
                let note = Exchange.note(number, #""content":"Look","quote":"\#(posts)/\#(own)""#, by: name)
                try await both.send("QuoteRequest", "\(posts)/\(own)", #","instrument":\#(note)"#, by: name)
            }
            try await both.arrival("Reject", ["object.instrument": "\(notes)/0"])
            let path = try await both.arrival("Accept", ["object.instrument": "\(notes)/1"]).path(at: "result")
            let document = try await both.site.client.document(path)
            #expect(document.has(["type": "QuoteAuthorization", "interactingObject": "\(notes)/1"]))
            let quote = try await both.find(1)
            try await both.expect("statuses/\(quote)", ["quote.quoted_status.id": own])
            _ = try await both.site.ask("POST", "/api/v1/statuses/\(own)/quotes/\(quote)/revoke")
            try await both.arrival("Delete", ["object.id": "https://blog.example\(path)", "object.type": "Tombstone"])
            try await both.expect("statuses/\(quote)", ["quote.state": "revoked"])
            #expect(try await both.site.client.get(path, headers: documentHeaders).status == 404)
        }
    }

    @Test("a quote between remote people needs an approval of that quote, by the author and from the author's host")
    func forgedApprovals() async throws {
        // Only the last one is valid.
        let table: [(host: String, name: String, quote: Int)] = [
            ("b", "bea", 0), ("c", "cy", 1), ("b", "cy", 7), ("b", "cy", 3),
        ]
        var documents = ["/notes/9": Exchange.note(9, #""content":"Rain""#, by: "cy")]
        for (number, row) in table.enumerated() {
            documents["/ok/\(number)"] =
                Interaction.quote.approval(
                    "https://\(row.host).example/ok/\(number)", of: "\(notes)/\(row.quote)", about: "\(notes)/9",
                    by: TestPeer.id(of: row.name)
                ).text
        }
        try await Exchange.use(serving: documents) { both in
            var ids: [String] = []
            for (number, row) in table.enumerated() {
                let members =
                    #""quote":"\#(notes)/9","quoteAuthorization":"https://\#(row.host).example/ok/\#(number)""#
                ids.append(try await both.create(number, members))
                try await eventually("the approval is fetched") {
                    both.peer.requests.contains { $0.target == "/ok/\(number)" }
                }
            }
            try await both.expect("statuses/\(ids[3])", ["quote.quoted_status.message": "Rain"], waits: true)
            for id in ids.prefix(3) { try await both.expect("statuses/\(id)", ["quote.quoted_status": "null"]) }
        }
    }

    @Test("a refused quote says so, whatever the policy becomes, and notifies nobody")
    func refusedQuote() async throws {
        try await Exchange.use { both in
            let own = try await both.site.post("Rain", #","quote_approval_policy":"followers""#)
            try await both.send(
                "Create", Exchange.note(1, #""content":"Look","quote":"\#(posts)/\#(own)""#, by: "eve"), by: "eve")
            _ = try await both.site.ask(
                "PATCH", "/api/v1/statuses/\(own)/interaction_policy", #"{"quote_approval_policy":"public"}"#)
            try await both.expect(
                "statuses/\(try await both.find(1))", ["quote.state": "rejected", "quote.quoted_status": "null"])
            try await both.expect("statuses/\(own)", ["quotes_count": "0"])
            try await both.expect("notifications", ["0.type": "follow"])
        }
    }

    @Test("a forwarded revocation counts only if the approval is gone at its origin")
    func forwardedRevocation() async throws {
        let (cy, id) = (TestPeer.id(of: "cy"), approval)
        let documents = [
            "/notes/9": Exchange.note(9, #""content":"Rain""#, by: "cy"),
            "/approvals/1": Interaction.quote.approval(id, of: "\(notes)/1", about: "\(notes)/9", by: cy).text,
        ]
        try await Exchange.use(serving: documents) { both in
            let quote = try await both.create(1, #""quote":"\#(notes)/9","quoteAuthorization":"\#(id)""#)
            try await both.expect("statuses/\(quote)", ["quote.state": "accepted"], waits: true)
            let deletion: JSON = ["type": "Delete", "actor": .string(cy), "object": .string(id)]
            for state in ["accepted", "revoked"] {
                _ = try await both.peer.send(deletion, by: TestPeer.id(of: "bea"), to: both.site.client)
                try await both.expect("statuses/\(quote)", ["quote.state": state])
                both.serve("/approvals/1", nil)
            }
        }
    }

    @Test("the pins of a followed account are fetched when its profile changes")
    func pinsAfterUpdate() async throws {
        try await Exchange.use(serving: ["/pins": #"{"type":"OrderedCollection","orderedItems":["\#(notes)/1"]}"#]) {
            both in
            let post = try await both.create(1, #""content":"Hers""#)
            both.serve("/notes/1", Exchange.note(1, #""content":"Hers""#))
            let bea = try await both.site.ask("GET", "/api/v1/statuses/\(post)").value(at: "account.id")
            _ = try await both.site.ask("POST", "/api/v1/accounts/\(bea)/follow")
            try await both.send("Accept", try await both.arrival("Follow", [:]).value(at: "id"))
            // A look at the profile fetches the pins, too, but only once in ten minutes.
            let path = "accounts/\(bea)/statuses?pinned=true"
            try await both.expect(path, ["0": "null"])
            try await both.send(
                "Update",
                TestPeer.person("bea", at: "b.example", key: "").adding(["featured": "https://b.example/pins"]).text)
            try await eventually("the pins are fetched") { both.peer.requests.contains { $0.target == "/pins" } }
            try await both.expect(path, ["0.id": post], waits: true)
        }
    }

    @Test("local and remote authors choose who may reply")
    func replies() async throws {
        let documents = [
            "/notes/8": Exchange.note(8, #""content":"No","interactionPolicy":{"canReply":{"automaticApproval":[]}}"#),
            "/notes/9": Exchange.note(
                9, #""content":"Ask","interactionPolicy":{"canReply":{"manualApproval":"as:Public"}}"#),
        ]
        try await Exchange.use(serving: documents) { both in
            let own = try await both.site.post(
                "Rain", #","interaction_policy":{"can_reply":{"automatic_approval":["followers"]}}"#)
            try await both.arrival(
                "Create",
                ["object.interactionPolicy.canReply.automaticApproval.0": "https://blog.example/users/ada/followers"])
            for (number, name) in ["eve", "bea"].enumerated() {
                let note = Exchange.note(number, #""content":"\#(name)","inReplyTo":"\#(posts)/\#(own)""#, by: name)
                try await both.send("Create", note, by: name)
                try await both.arrival(name == "bea" ? "Accept" : "Reject", ["object": "\(notes)/\(number)"])
            }
            try await both.expect("statuses/\(own)/context", ["descendants.0.message": "bea", "descendants.1": "null"])

            let (closed, manual) = (try await both.find(8), try await both.find(9))
            let refusal = try await both.site.app.ask(
                "POST", "/api/v1/statuses", #"{"status":"Hi","in_reply_to_id":"\#(closed)"}"#)
            #expect(refusal.body.contains("limited who can reply"))
            let reply = try await both.site.post("Hi", #","in_reply_to_id":"\#(manual)""#)
            try await both.arrival("Create", ["object.inReplyTo": "\(notes)/9"])
            try await both.expect("statuses/\(manual)", ["replies_count": "0"])
            try await both.send("Accept", "\(posts)/\(reply)", #","result":"\#(approval)""#)
            try await both.arrival("Create", ["object.replyAuthorization": approval])
            try await both.expect("statuses/\(manual)", ["replies_count": "1"])
        }
    }

    @Test("pins cross in both directions")
    func pins() async throws {
        try await Exchange.use { both in
            let (own, remote) = (try await both.site.post("Mine"), try await both.create(1, #""content":"Hers""#))
            let bea = try await both.site.ask("GET", "/api/v1/statuses/\(remote)").value(at: "account.id")
            for (action, type) in [("pin", "Add"), ("unpin", "Remove")] {
                _ = try await both.site.ask("POST", "/api/v1/statuses/\(own)/\(action)")
                let path = try await both.arrival(type, ["object": "\(posts)/\(own)"]).path(at: "target")
                let first = try await both.site.client.document(path).value(at: "orderedItems.0.id")
                #expect(first == (type == "Add" ? "\(posts)/\(own)" : "null"))
                try await both.send(type, "\(notes)/1", #","target":"https://b.example/users/bea/featured""#)
                try await both.expect("accounts/\(bea)/statuses?pinned=true", ["0.id": type == "Add" ? remote : "null"])
            }
        }
    }
}
