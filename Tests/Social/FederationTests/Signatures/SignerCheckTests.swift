import Testing
import TupleJSON

@testable import Federation

@Suite("The signer of a request for a document")
struct SignerCheckTests {
    private static let (now, bea) = (TestInbox.now, TestInbox.bea)

    /// The signer's id, or the status; and the number of fetches.
    private func check(
        by signer: RemotePerson = Self.bea, with key: SigningKey = TestKey.bea, at time: UInt64 = Self.now,
        _ state: TestState = TestState(), _ web: TestWeb = TestWeb(), remembered: RemotePerson? = nil,
        change: (inout SignedRequest) -> Void = { _ in }
    ) throws -> String {
        let site = try #require(SiteAddress("https://a.example"))
        var request = SignedRequest("GET", "/posts/7?x=1", headers: [("Host", "a.example"), ("Date", "now")])
        request.headers += RequestSignature.headers(signing: request, with: key, id: signer.keyID)
        change(&request)
        var (web, fetches) = (web, 0)
        var check = SignerCheck(request, at: site, date: time / 1_000, now: time, remembered: remembered)
        var step = check.begin(state)
        while case .fetch(let fetch) = step {
            fetches += 1
            step = check.resume(web.get(fetch), state)
        }
        switch step {
        case .signed(let person): return "\(person.id) \(fetches)"
        case .answer(let status): return "\(status) \(fetches)"
        case .fetch: return "fetch"
        }
    }

    @Test("known people need no fetch, and strangers one for their key")
    func signers() throws {
        var (web, state) = (TestWeb(), TestState())
        web.add(Self.bea)
        #expect(try check(state, web) == "\(Self.bea.id) 1")
        #expect(try check(state, remembered: Self.bea) == "\(Self.bea.id) 0")
        state.people = [Self.bea]
        #expect(try check(state) == "\(Self.bea.id) 0")
        // GoToSocial's key is a document of its own.
        var gopher = Self.bea
        gopher.keyID = "\(Self.bea.id)/main-key"
        web[gopher.keyID] = #"{"id":"\#(gopher.keyID)","owner":"\#(Self.bea.id)","publicKeyPem":"x"}"#
        #expect(try check(by: gopher, web) == "\(Self.bea.id) 2")
        // An instance actor signs.
        let site = TestInbox.person("b.example", at: "b.example", key: TestKey.bea)
        web.add(site, as: "Application")
        #expect(try check(by: site, web) == "\(site.id) 1")
    }

    @Test("forged, old and missing signatures get 401, and a known key is fetched again after an hour")
    func refused() throws {
        var (web, state) = (TestWeb(), TestState())
        web.add(Self.bea)
        #expect(try check(state, web) { $0.headers.removeLast() } == "401 0")
        #expect(try check(state, web) { $0.target = "/posts/8" } == "401 1")
        #expect(try check(with: TestKey.ada, state, web) == "401 1")
        state.people = [Self.bea]
        #expect(try check(with: TestKey.ada, state, web) == "401 0")
        var changed = Self.bea
        changed.key = TestKey.ada.publicKey
        web.add(changed)
        let later = Self.now + FederationLimits.keyMilliseconds
        #expect(try check(with: TestKey.ada, at: later, state, web) == "\(Self.bea.id) 1")
        #expect(try check() == "401 1")
        web.pages[Self.bea.id] = .silence
        #expect(try check(web) == "503 1")
    }

    @Test("blocked instances and people get 403, and are not asked")
    func blocked() throws {
        var (web, state) = (TestWeb(), TestState())
        web.add(Self.bea)
        state.blockedHosts = ["b.example"]
        #expect(try check(state, web) == "403 0")
        (state.blockedHosts, state.people) = ([Self.bea.name], [Self.bea])
        #expect(try check(state, web) == "403 0")
    }

    private func check(by signer: RemotePerson = Self.bea, _ web: TestWeb) throws -> String {
        try check(by: signer, TestState(), web)
    }
}
