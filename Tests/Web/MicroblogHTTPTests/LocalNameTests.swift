import Microblog
import Testing

@testable import HTTPServer
@testable import MicroblogHTTP

@Suite("Full names of people")
struct LocalNameTests {
    @Test(
        "mean a local user, or nobody",
        arguments: [
            ("bob", "bob"), ("@bob", "bob"), ("bob@here.example:8443", "bob"), ("@bob@HERE.example", "bob"),
            ("bob@127.0.0.1:7480", "bob"), ("bob@elsewhere.example", nil), ("bob@", nil), ("@bob@here.example@x", nil),
            ("acct:bob@here.example", "bob"), ("acct:@bob", "bob"), ("acct", "acct"),
        ])
    func names(text: String, name: AccountName?) {
        let origin = RequestOrigin(
            publicAddress: PublicAddress("https://here.example:8443"), called: "127.0.0.1:7480", isSecure: true)
        #expect(origin.localName(text) == name)
    }
}
