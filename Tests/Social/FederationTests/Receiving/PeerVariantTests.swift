@testable import Federation
import Foundation
import TestIDs
import Testing
import TupleSpace

@Suite("The forms in which real instances send activities")
struct PeerVariantTests {
    private let state = TestState(people: [TestInbox.bea], followed: ["bea@b.example"])
    private let post = #""https://a.example/posts/7""#

    /// Sends a like with a signature of RFC 9421.
    private func like(covering count: Int = 3, for host: String = "a.example", age: UInt64 = 0, isChanged: Bool = false)
        throws -> String
    {
        try TestInbox.send(TestInbox.activity("Like", post), state) { request in
            let digest = "sha-256=:\(RequestSignature.digest(of: request.body)):"
            let parts = [("@method", "POST"), ("@target-uri", "https://\(host)/inbox"), ("content-digest", digest)]
                .prefix(count)
            let names = parts.map { "\"\($0.0)\"" }.joined(separator: " ")
            let input =
                "(\(names));created=\(TestInbox.now / 1_000 - age);keyid=\"\(TestInbox.bea.keyID)\";tag=\"a,b;c\""
            let base = parts.map { "\"\($0.0)\": \($0.1)\n" }.joined() + "\"@signature-params\": \(input)"
            let signature = Data(TestKey.bea.signature(of: base)).base64EncodedString()
            request.headers = [
                ("Content-Digest", digest), ("Signature-Input", "sig1=\(input)"),
                ("Signature", "other=:AA==:, sig1=:\(signature):"),
            ]
            if isChanged { request.body.append(32) }
        }.summary
    }

    @Test("a signature of RFC 9421 must cover this request, its body and the time")
    func messageSignature() throws {
        #expect(try like() == "like")
        let refused = try [
            like(covering: 2), like(covering: 1), like(for: "c.example"), like(age: 7_200), like(isChanged: true),
        ]
        #expect(refused == Array(repeating: "401", count: 5))
    }

    @Test("an activity needs no id, and a boost for followers is marked")
    func withoutID() throws {
        for (audience, isClosed) in [("as:Public", false), ("https://b.example/bea/followers", true)] {
            let boost = #"{"type":"Announce","actor":"https://b.example/bea","object":\#(post),"to":"\#(audience)"}"#
            #expect(try TestInbox.send(boost, state).verified?.isClosed == isClosed)
        }
    }

    @Test("a group's posts are boosts, and its votes cause no fetch")
    func group() throws {
        for (type, summary) in [("Create", "boost"), ("Like", "202"), ("Dislike", "202")] {
            let result = try TestInbox.send(
                TestInbox.activity("Announce", TestInbox.activity(type, post, by: "https://c.example/cy")), state)
            #expect(result.summary == summary && result.fetches == 0)
        }
    }

    @Test("a blocked actor can delete its posts, and do nothing else")
    func blocked() throws {
        var state = state
        state.blockedHosts = ["b.example"]
        state.posts["https://b.example/p/1"] = KnownPost(id: 9, author: "bea@b.example", isForAll: true)
        let deletion = TestInbox.activity("Delete", #""https://b.example/p/1""#)
        #expect(try TestInbox.send(deletion, state).summary == "delete")
        #expect(try TestInbox.send(deletion, state) { $0.headers[1].value = "forged" }.summary == "403")
        #expect(try TestInbox.send(TestInbox.activity("Like", post), state).summary == "403")
    }
}
