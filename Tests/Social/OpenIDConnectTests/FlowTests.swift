import Base64Coding
import OpenIDConnect
import Synchronization
import Testing
import TupleJSON

@Suite("The code flow")
struct FlowTests {
    @Test("begins at an address with the challenge of RFC 7636, appendix B")
    func address() {
        func address(_ fake: FakeProvider, _ prompt: OpenIDClient.Prompt, scopes: [String] = ["email"]) -> String {
            fake.client().authorizationAddress(
                state: "a&b", nonce: "n", verifier: "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk", scopes: scopes,
                prompt: prompt)
        }
        let query =
            "response_type=code&client_id=starling&redirect_uri=https%3A%2F%2Fsite.example%2Fback&scope=openid%20email"
            + "&state=a%26b&nonce=n&code_challenge=E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM&code_challenge_method=S256"
        let usual = "https://id.example/auth?" + query
        #expect(address(FakeProvider(), .usual) == usual)
        #expect(address(FakeProvider(), .usual, scopes: ["openid", "email"]) == usual)
        #expect(address(FakeProvider(), .silent) == usual + "&prompt=none")
        #expect(address(FakeProvider(), .again) == usual + "&prompt=login&max_age=600")
        let withQuery = FakeProvider.changed { $0.provider.authorizationEndpoint += "?p=1" }
        #expect(address(withQuery, .usual) == "https://id.example/auth?p=1&" + query)
    }

    @Test("sends the secret in one way, and only to the token endpoint", arguments: [false, true])
    func requests(_ isInBody: Bool) async throws {
        let seen = Mutex<[OpenIDTransport.Request]>([])
        var fake = FakeProvider()
        fake.provider.takesSecretInBody = isInBody
        fake.observe = { request in seen.withLock { $0.append(request) } }
        try await fake.signIn()
        let requests = seen.withLock { $0 }
        let form =
            "grant_type=authorization_code&code=c0de%26&redirect_uri=https%3A%2F%2Fsite.example%2Fback"
            + "&code_verifier=v3rifier" + (isInBody ? "&client_id=starling&client_secret=s3cret%3A%2B" : "")
        let basic = "Basic " + Base64.encode(Array("starling:s3cret%3A%2B".utf8))
        #expect(requests.map(\.method) == ["POST", "GET", "GET"])
        #expect(requests.map(\.body) == [form, "", ""])
        #expect(requests.map { $0.headers["Authorization"] } == [isInBody ? nil : basic, nil, "Bearer access"])
    }

    @Test("sends nothing to a stored address without encryption")
    func unencrypted() async {
        var fake = FakeProvider()
        fake.provider.tokenEndpoint = "http://id.example/token"
        fake.observe = { Issue.record("a request went to \($0.address)") }
        await expectFailure(.invalidResponse, "https://") { try await fake.signIn() }
    }

    @Test("tells the causes of failures apart")
    func failures() async {
        let cases: [(String, Int, JSON, OpenIDFailure.Cause, String)] = [
            ("/token", 400, ["error": "invalid_grant"], .refusedCode, "invalid_grant"),
            ("/token", 403, ["error": "invalid_code"], .refusedCode, "invalid_code"),
            ("/token", 400, ["error": "invalid_client"], .refusedClient, "ID and secret"),
            ("/token", 403, ["error": "unauthorized_client"], .refusedClient, "ID and secret"),
            ("/token", 401, "", .refusedClient, "status 401"), ("/token", 502, "", .unreachable, "status 502"),
            ("/token", 429, "", .unreachable, "status 429"), ("/token", 302, "", .invalidResponse, "Redirects"),
            ("/token", 200, ["access_token": "a"], .invalidResponse, "no ID token"),
            ("/token", 200, ["id_token": .string(FakeProvider().token)], .invalidResponse, "no access token"),
            ("/keys", 500, "", .unreachable, "key set"), ("/info", 401, "", .invalidResponse, "userinfo"),
            ("/info", 200, ["sub": "bob"], .invalidResponse, "another subject"),
            ("/info", 200, [:], .invalidResponse, "another subject"),
            ("/info", 200, [], .invalidResponse, "JSON object"),
        ]
        for (path, status, body, cause, words) in cases {
            await expectFailure(cause, words) {
                try await FakeProvider.changed { $0.replies[path] = (status, body.bytes) }.signIn()
            }
        }
    }

    @Test("quotes the provider briefly, without secrets and control characters")
    func quotes() async {
        let basic = Base64.encode(Array("starling:s3cret%3A%2B".utf8))
        let text = "a\n\u{1b}\u{202e}b c0de& c0de%26 s3cret:+ v3rifier \(basic) z" + String(repeating: "y", count: 999)
        let body: JSON = ["error": "invalid_grant", "error_description": .string(text)]
        let detail = await expectFailure(.refusedCode, "\"invalid_grant: ab … … … … … zy") {
            try await FakeProvider.changed { $0.replies["/token"] = (400, body.bytes) }.signIn()
        }
        #expect(detail.count < 400)
    }
}
