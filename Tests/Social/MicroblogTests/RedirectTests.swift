import BlogModel
import BlogSignIn
import Testing

@Suite("Redirect URIs of apps")
struct RedirectTests {
    private func accepts(_ registered: String, _ asked: String) -> Bool {
        ClientApplication(name: "x", redirects: [registered], scopes: .usual, website: "").accepts(redirect: asked)
    }

    @Test(
        "an app may add a query, and choose its port on the person's own machine",
        arguments: [
            ("https://a.example/auth", "https://a.example/auth"),
            ("https://a.example/auth", "https://a.example/auth?&host=starling.example"),
            ("https://a.example/auth?x=1", "https://a.example/auth?x=1"),
            ("app://callback", "app://callback?server=1"), ("http://127.0.0.1/done", "http://127.0.0.1:49152/done"),
            ("http://127.0.0.1:80/done", "http://127.0.0.1/done?x"), ("http://[::1]:1", "http://[::1]:2"),
        ])
    func accepted(registered: String, asked: String) { #expect(accepts(registered, asked)) }

    @Test(
        "a redirect to another host, path, scheme or query is refused",
        arguments: [
            ("https://a.example/auth", "https://b.example/auth?x"),
            ("https://a.example/auth", "https://a.example/auth/?x"),
            ("https://a.example/auth", "https://a.example/authors"),
            ("https://a.example/auth", "http://a.example/auth"),
            ("https://a.example/auth", "https://a.example/auth?x#y"),
            ("https://a.example/auth", "https://a.example/auth?x\n"),
            ("https://a.example", "https://a.example:444"),
            ("https://a.example/auth?x=1", "https://a.example/auth?x=2"),
            ("https://a.example/auth?x=1", "https://a.example/auth"),
            ("http://127.0.0.1/done", "http://127.0.0.1:1/other"),
            ("http://127.0.0.1", "http://127.0.0.1:80@b.example"), ("http://127.0.0.1", "http://127.0.0.1.b.example"),
            ("http://127.0.0.1", "http://127.0.0.1:b.example"), ("http://127.0.0.1/done", "http://127.0.0.2:80/done"),
            ("http://localhost/done", "http://localhost:80/done"),
            ("http://127.0.0.1/done", "https://127.0.0.1:80/done"),
        ])
    func refused(registered: String, asked: String) { #expect(!accepts(registered, asked)) }
}
