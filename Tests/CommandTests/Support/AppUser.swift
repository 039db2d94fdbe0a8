import Foundation
import Testing

/// Somebody with an app of the Mastodon API, which can use any server of a cluster.
struct AppUser {
    /// The password with which tests make accounts.
    static let password = "a horse on the battery"

    let token: String
    let cluster: TestCluster

    /// - Parameter fields: such as `status=Good morning`. Without any, this is a GET request.
    func ask(_ path: String, at server: String, _ fields: [String]) async throws -> String {
        let data = fields.flatMap { ["--data-urlencode", $0] }
        let address = "http://\(cluster.httpAddress(server))\(path)"
        let result = try await Program.run(
            at: "/usr/bin/curl",
            ["-sS", "--max-time", "60", "-H", "Authorization: Bearer \(token)"] + data + [address],
            in: cluster.directory)
        return result.output + result.errors
    }

    /// Signs in as an app does, by the page's own forms.
    static func signIn(_ name: String, _ cluster: TestCluster, scopes: String = "read write follow push") async throws
        -> AppUser
    {
        let page = "http://\(cluster.httpAddress("a"))"
        func curl(_ path: String, _ fields: [String]) async throws -> String {
            let data = fields.flatMap { ["--data-urlencode", $0] }
            return try await Program.run(
                at: "/usr/bin/curl",
                ["-isS", "--max-time", "60", "-H", "Origin: \(page)", "-b", "\(name).jar", "-c", "\(name).jar"] + data
                    + [page + path], in: cluster.directory
            ).output
        }
        func value(_ pattern: Regex<(Substring, Substring)>, in text: String) throws -> String {
            String(try #require(text.firstMatch(of: pattern)?.1, "\(text)"))
        }
        _ = try await curl("/login", ["name=\(name)", "password=\(password)"])
        let form = try value(#/name="token" value="([^"]+)"/#, in: try await curl("/account", []))
        let app = try await curl("/api/v1/apps", ["client_name=a phone", "redirect_uris=app://x", "scopes=\(scopes)"])
        let id = try value(#/"client_id":"([^"]+)"/#, in: app)
        let secret = try value(#/"client_secret":"([^"]+)"/#, in: app)
        let client = ["client_id=\(id)", "redirect_uri=app://x"]
        let granted = try await curl(
            "/oauth/authorize", client + ["scope=\(scopes)", "response_type=code", "token=\(form)"])
        let code = try value(#/code=([\w-]+)/#, in: granted)
        let given = try await curl(
            "/oauth/token", client + ["client_secret=\(secret)", "grant_type=authorization_code", "code=\(code)"])
        return AppUser(token: try value(#/"access_token":"([^"]+)"/#, in: given), cluster: cluster)
    }
}
