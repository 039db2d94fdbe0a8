import Testing

/// Somebody at a browser: keeps its cookies, and sends forms with what the page has hidden in them.
final class TestBrowser {
    let client: RawClient
    let name: String
    private var cookies: [(name: Substring, value: Substring)] = []
    var cookie: String { cookies.map { "\($0.name)=\($0.value)" }.joined(separator: "; ") }
    /// Headers for every request, such as the client's address.
    private let always: [String: String]
    /// The page to which the last form with a notice led, with its fragment.
    private(set) var ledTo = ""
    static let password = "a horse on the battery"

    init(_ client: RawClient, _ name: String, headers: [String: String] = [:]) {
        (self.client, self.name, always) = (client, name, headers)
    }

    func get(_ path: String) async throws -> RawClient.Reply {
        let reply = try await client.get(path, headers: headers())
        keep(reply.cookies)
        return reply
    }

    private func keep(_ sent: [String]) {
        for set in sent {
            let halves = set.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            // Browsers drop cookies that are longer than this.
            guard set.utf8.count <= 4_096 else { continue }
            cookies.removeAll { $0.name == halves[0] }
            if !halves[1].isEmpty { cookies.append((halves[0], halves[1])) }
        }
    }

    private func headers(_ more: [String: String] = [:]) -> [String: String] {
        let own = cookie.isEmpty ? always : always.merging(["Cookie": cookie]) { a, _ in a }
        return more.merging(own) { a, _ in a }
    }

    /// - Returns: the page with the notice, if the form leads to one.
    func send(_ path: String, _ fields: [(String, String)], headers more: [String: String] = [:]) async throws
        -> RawClient.Reply
    {
        let reply = try await client.form(path, fields, headers: headers(more))
        keep(reply.cookies)
        guard reply.cookies.contains(where: { $0.contains("-notice=") }), let page = reply.headers["location"] else {
            return reply
        }
        ledTo = page
        // No browser sends the end of an address, which names a part of the page.
        let shown = try await get(String(page.prefix { $0 != "#" }))
        return shown.headers["location"] == "/home" ? try await get("/home") : shown
    }

    /// Asks again until a page has a text, for a minute at most. `eventually` would soon reach the limit on requests.
    /// - Returns: the page.
    func wait(for text: String, at path: String) async throws -> String {
        let deadline = ContinuousClock.now + .seconds(60)
        while true {
            let body = try await get(path).body
            if body.contains(text) { return body }
            try #require(ContinuousClock.now < deadline, "\(path) never had \(text): \(body)")
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    /// The token that the forms of this session carry.
    func token() async throws -> String {
        try String(#require(try await get("/account").body.firstMatch(of: #/name="token" value="([^"]+)"/#)?.1))
    }

    /// Makes the first account.
    func setUp(access: String = "open") async throws {
        let reply = try await send(
            "/setup", [("secret", "the secret"), ("name", name), ("password", Self.password), ("access", access)])
        try #require(reply.status == 303, "\(reply.body)")
    }

    /// By an invitation that somebody makes.
    func signUp(invitedBy host: TestBrowser) async throws {
        let invitation = try await host.invitation()
        let reply = try await send(
            "/signup", [("name", name), ("password", Self.password), ("invitation", invitation)])
        try #require(reply.status == 303, "\(reply.body)")
    }

    /// The code of a new one, for one person.
    func invitation() async throws -> String {
        let page = try await send("/account/invite", [("token", try await token())]).body
        return try String(#require(page.firstMatch(of: #/invitation=([\w-]+)/#)?.1, "\(page)"))
    }

    /// An application that acts for them.
    func application(
        scopes: String = "read write follow", named name: String = "an app"
    ) async throws -> Application {
        let redirect = "app://callback"
        let registered = try await client.form(
            "/api/v1/apps", [("client_name", name), ("redirect_uris", redirect), ("scopes", scopes)])
        let id = try #require(registered.body.firstMatch(of: #/"client_id":"([^"]+)"/#)?.1)
        let secret = try #require(registered.body.firstMatch(of: #/"client_secret":"([^"]+)"/#)?.1)
        let fields = [
            ("client_id", String(id)), ("redirect_uri", redirect), ("scope", scopes), ("response_type", "code"),
            ("state", "s t"),
        ]
        let granted = try await send("/oauth/authorize", fields + [("token", try await token())])
        let code = try #require(
            granted.headers["location"]?.firstMatch(of: #/^app://callback\?code=([\w-]+)&state=s%20t$/#)?.1,
            "\(granted)")
        let reply = try await client.form(
            "/oauth/token",
            [
                ("grant_type", "authorization_code"), ("code", String(code)), ("client_id", String(id)),
                ("client_secret", String(secret)), ("redirect_uri", redirect),
            ])
        let token = try #require(reply.body.firstMatch(of: #/"access_token":"([^"]+)"/#)?.1, "\(reply.body)")
        return Application(client: client, id: String(id), token: String(token))
    }
}

struct Application {
    let client: RawClient
    let id: String
    let token: String

    func ask(
        _ method: String, _ path: String, _ body: String? = nil, type: String = "application/json",
        headers: [String: String] = [:]
    ) async throws -> RawClient.Reply {
        let own = ["Authorization": "Bearer \(token)", "Content-Type": type]
        return try await client.request(method, path, headers: own.merging(headers) { _, b in b }, body: body)
    }
}
