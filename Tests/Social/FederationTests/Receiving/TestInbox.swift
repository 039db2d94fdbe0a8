import Testing
import TupleJSON

@testable import Federation

/// An inbox of `a.example`, to which remote users send activities.
enum TestInbox {
    static let now: UInt64 = 1_797_753_600_000
    static let ada = "https://a.example/users/ada"
    static let bea = person("bea", at: "b.example", key: TestKey.bea)

    static func person(_ user: String, at host: String, key: SigningKey) -> RemotePerson {
        let id = "https://\(host)/\(user)"
        var person = RemotePerson(id: id, name: "\(user)@\(host)", inbox: "\(id)/inbox")
        (person.keyID, person.key, person.fetched) = ("\(id)#main-key", key.publicKey, now)
        return person
    }

    struct Result {
        /// The status, or 0 if there is something to apply.
        var status = 0
        var verified: VerifiedActivity?
        var refreshed: RemotePerson?
        var isUncertain = false
        var fetches = 0

        /// The kind of the action, such as `post`, or else the status.
        var summary: String { verified.map { "\($0.kind)".prefix { $0 != "(" }.lowercased() } ?? "\(status)" }
    }

    /// Sends an activity that a person signs.
    static func send(
        _ activity: String, by signer: RemotePerson = bea, with key: SigningKey = TestKey.bea, at time: UInt64 = now,
        _ state: TestState, _ web: TestWeb = TestWeb(), change: (inout SignedRequest) -> Void = { _ in }
    ) throws -> Result {
        let site = try #require(SiteAddress("https://a.example"))
        var request = SignedRequest(
            "POST", "/inbox", headers: [("Host", "a.example"), ("Date", "now")], body: Array(activity.utf8))
        request.headers += RequestSignature.headers(signing: request, with: key, id: signer.keyID)
        change(&request)
        var (web, result) = (web, Result())
        var inboxRequest = InboxRequest(request, at: site, date: time / 1_000, now: time)
        var step = inboxRequest.begin(state)
        // The server has caught up with its cluster.
        if inboxRequest.isUncertain { step = inboxRequest.begin(state) }
        while case .fetch(let fetch) = step {
            result.fetches += 1
            step = inboxRequest.resume(web.get(fetch), state)
        }
        (result.refreshed, result.isUncertain) = (inboxRequest.refreshed, inboxRequest.isUncertain)
        if case .answer(let status) = step { result.status = status }
        if case .apply(let verified) = step { result.verified = verified }
        return result
    }

    static func activity(_ type: String, _ object: String, by actor: String = bea.id, _ more: String = "") -> String {
        #"{"id":"\#(actor)/\#(type)/1","type":"\#(type)","actor":"\#(actor)","object":\#(object)\#(more)}"#
    }
}
