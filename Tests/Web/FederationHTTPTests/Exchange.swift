import Federation
import Gateways
import TestReceiver
import Synchronization
import Testing
import TupleJSON

@testable import TestGateway

/// A site and its peer. Documents are text here, because large `JSON` literals compile slowly.
struct Exchange {
    /// The expected values by their paths: see `JSON.value(at:)`.
    typealias Values = [String: String]

    let peer: TestPeer
    let site: FederatedSite
    /// Changes the document that the peer serves at a path.
    var serve: @Sendable (_ path: String, _ document: String?) -> Void = { _, _ in }

    /// Runs a site at which Bea follows Ada.
    /// - Parameter documents: those that the peer serves, by their paths.
    static func use(serving documents: [String: String] = [:], _ body: (Exchange) async throws -> Void) async throws {
        let served = Mutex(documents)
        let peer = try await TestPeer.start { request, _ in
            guard let text = served.withLock({ $0[request.target] }) else { return nil }
            let type = text.hasPrefix("<") ? "text/html" : Documents.mediaType
            return Receiver.Reply(200, headers: [("Content-Type", type)], body: Array(text.utf8))
        }
        try await FederatedSite.use(peer, hosts: ["b.example", "c.example"], configured: { $0.limitsRequests = false })
        { site in
            try await peer.follow("ada", site.client)
            try await body(
                Exchange(peer: peer, site: site) { path, document in served.withLock { $0[path] = document } })
        }
    }

    static func note(_ number: Int, _ members: String, type: String = "Note", by name: String = "bea") -> String {
        #"{"id":"https://b.example/notes/\#(number)","type":"\#(type)","attributedTo":"\#(TestPeer.id(of: name))","to":"as:Public",\#(members)}"#
    }

    /// - Parameter object: a document or an id.
    func send(
        _ type: String, _ object: String, _ more: String = "", by name: String = "bea", at host: String = "b.example"
    ) async throws {
        let (person, number) = (TestPeer.id(of: name, at: host), UInt64.random(in: 0 ... .max))
        let value = object.hasPrefix("{") ? object : "\"\(object)\""
        let text = #"{"id":"\#(person)/\#(number)","type":"\#(type)","actor":"\#(person)","object":\#(value)\#(more)}"#
        let reply = try await peer.send(try JSONText.parse(text), by: person, to: site.client)
        try #require(reply.status == 202, "\(text): \(reply)")
    }

    /// A note that addresses Ada is stored, although she follows nobody.
    static let toAda = #""cc":"https://blog.example/users/ada","#

    /// Delivers a note, and returns its local id.
    func create(_ number: Int, _ members: String, type: String = "Note") async throws -> String {
        try await send("Create", Self.note(number, Self.toAda + members, type: type))
        return try await find(number)
    }

    /// The local id of a note, which is fetched if it is unknown.
    func find(_ number: Int) async throws -> String {
        let found = try await site.ask("GET", "/api/v2/search?resolve=true&q=https://b.example/notes/\(number)")
        return try #require(found["statuses"]?.elements.first?["id"]?.string, "note \(number)")
    }

    /// Checks a response of the Mastodon API.
    @discardableResult
    func expect(_ path: String, _ values: Values, waits: Bool = false, _ place: SourceLocation = #_sourceLocation)
        async throws -> JSON
    {
        if waits {
            try await eventually("\(path) has \(values)") { try await site.ask("GET", "/api/v1/\(path)").has(values) }
        }
        let found = try await site.ask("GET", "/api/v1/\(path)", nil, place)
        for (key, value) in values { #expect(found.value(at: key) == value, "\(key)", sourceLocation: place) }
        return found
    }

    /// Waits until the peer has received an activity.
    @discardableResult
    func arrival(_ type: String, _ values: Values, at host: String = "b.example") async throws -> JSON {
        func found() -> [TestPeer.Arrival] {
            peer.arrivals.filter { $0.host == host && $0.activity.has(["type": type]) && $0.activity.has(values) }
        }
        try await eventually("\(type) arrives with \(values)") { !found().isEmpty }
        let first = try #require(found().first, "\(peer.types(at: host))")
        return first.activity
    }

    /// Sends a form as Ada.
    func submit(_ path: String, _ fields: [(String, String)]) async throws {
        _ = try await site.ada.send(path, [("token", try await site.ada.token())] + fields)
    }
}

extension JSON {
    /// The value at a path such as `tags.0.name`, as text; `null` if there is none.
    func value(at path: String) -> String {
        var value = self
        for key in path.split(separator: ".") {
            if let place = Int(key) {
                value = value.elements.dropFirst(place).first ?? JSON.null
            } else {
                value = value[String(key)] ?? JSON.null
            }
        }
        return value.string ?? value.text
    }

    /// The same for an address, without its origin.
    func path(at key: String) -> String { String(value(at: key).dropFirst(8).drop { $0 != "/" }) }

    func has(_ values: Exchange.Values) -> Bool { values.allSatisfy { value(at: $0.key) == $0.value } }
}
