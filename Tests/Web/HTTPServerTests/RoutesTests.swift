import HTTPMessages
import Testing

@testable import HTTPServer

@Suite("Routes")
struct RoutesTests {
    private let routes: Routes = {
        var routes = Routes()
        routes.on(.get, "/people/:name") { _ in .text("somebody") }
        routes.on(.get, "/people/new") { _ in .text("new") }
        routes.on(.post, "/people/new") { _ in .text("made") }
        return routes
    }()

    private func pattern(_ method: HTTPRequest.Method, _ path: String) -> String {
        switch routes.match(method, path) {
        case .found(let route, let parameters): ([route.pattern] + parameters.values).joined(separator: " ")
        case .methodNotAllowed(let allowed, _): "only " + allowed.map(\.rawValue).joined(separator: " ")
        case .notFound: "nothing"
        case .malformed: "malformed"
        }
    }

    @Test("without a variable come before those with one")
    func order() {
        #expect(pattern(.get, "/people/new") == "/people/new")
        #expect(pattern(.get, "/people/ada") == "/people/:name ada")
        #expect(pattern(.post, "/people/new") == "/people/new")
    }

    @Test("take HEAD where they take GET, and a slash at the end")
    func sameRoute() {
        #expect(pattern(.head, "/people/new") == "/people/new")
        #expect(pattern(.get, "/people/ada/") == "/people/:name ada")
        #expect(pattern(.post, "/people/new/") == "/people/new")
    }

    @Test("take repeated slashes as one, and an encoded @, as Mastodon does")
    func spelling() {
        for path in ["//people/ada", "/people//ada", "///people//ada//"] {
            #expect(pattern(.get, path) == "/people/:name ada", "\(path)")
        }
        #expect(pattern(.get, Routes.withSingleSlashes("//people/new")) == "/people/new")
        var routes = routes
        routes.on(.get, "/@:name") { _ in .text("somebody") }
        for path in ["/@ada", "/%40ada", "//%40ada/"] {
            guard case .found(_, let parameters) = routes.match(.get, path) else {
                Issue.record("\(path) is not found")
                continue
            }
            #expect(parameters == ["name": "ada"], "\(path)")
        }
        #expect(Routes.withSingleSlashes("//api//v1/") == "/api/v1/" && Routes.withSingleSlashes("//") == "/")
    }

    @Test("let programs add .json, but keep the names of pages whole")
    func format() {
        var routes = Routes()
        routes.on(.get, "/api/home", .app) { _ in .text("home") }
        routes.on(.get, "/tags/tea", .page) { _ in .text("tea") }
        for (path, isPresent) in [("/api/home.json", true), ("/api/away.json", false), ("/tags/tea.json", false)] {
            if case .found = routes.match(.get, path) {
                #expect(isPresent, "\(path)")
            } else {
                #expect(!isPresent, "\(path)")
            }
        }
    }

    @Test("say which methods they take")
    func methods() {
        #expect(pattern(.delete, "/people/ada") == "only GET HEAD")
        #expect(pattern(.get, "/people") == "nothing")
    }
}
