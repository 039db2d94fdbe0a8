import Gateways
import Microblog
import OutgoingHTTP
import TestReceiver
import Testing
import TupleSpace

@testable import TestGateway

@Suite("Notifications pushed to the page")
struct PagePushTests {
    @Test(
        "name the page to open, have no token and no Markdown, and end on request or at sign-out",
        arguments: ["/account/push/end", "/logout"])
    func delivery(end: String) async throws {
        let (receiver, device, store) = (try await Receiver.start(), PushDevice(), InMemoryTupleStore())
        let host = try #require(OutgoingHost("push.example=http://127.0.0.1:\(receiver.port)"))
        func stored() async throws -> UInt64 {
            let template = Template([.literal(.string("push")), .any, .any, .any])
            return try await store.acting(as: .user(BlogSpaces.server)).count(template, in: BlogSpaces.own).count
        }
        try await withServer(store: store, configured: { $0.outgoingHosts = [host] }) { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let token = ("token", try await alice.token())
            let form = [
                ("subscription[endpoint]", "https://push.example/abc"), ("subscription[keys][p256dh]", device.keys.key),
                ("subscription[keys][auth]", device.keys.secret),
            ]
            #expect(try await alice.send("/account/push", form).status == 403)
            #expect(try await alice.send("/account/push", form.dropLast() + [token]).status == 422)
            #expect(try await alice.send("/account/push", form + [token]).body.contains("Turn off"))
            #expect(try await stored() == 1)

            let post = [("message", "@alice **tea**?"), ("markdown", "yes"), ("token", try await bob.token())]
            #expect(try await bob.send("/posts", post).status == 303)
            try await eventually("it is pushed") { !receiver.requests.isEmpty }
            let text = try device.read(try #require(receiver.requests.first))
            #expect(text.hasSuffix(#""body":"@alice tea?"}"#) && !text.contains("access_token"), "\(text)")
            let path = try #require(text.firstMatch(of: #/"path":"([^"]+)"/#)?.1)
            #expect(try await alice.get(String(path)).body.contains("<strong>tea</strong>"))

            _ = try await alice.send(end, [token])
            #expect(try await stored() == 0)
        }
    }
}
