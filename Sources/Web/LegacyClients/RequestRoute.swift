import HTTPServer
import HTTPMessages
import Microblog
import Timeouts
import TupleJSON
import TupleSpace

/// The route `/request`, for clients of the platform's last version. See docs/programming/legacy-clients.md.
///
/// These clients give up after a second, and understand `fail` as "nothing was done". So the response comes within that
/// time. If the outcome is unknown, the connection ends without a response.
package struct RequestRoute: Sendable {
    package static let timeout = Duration.milliseconds(900)

    let store: any SharedTupleStore
    let timeout: Duration

    package init(store: any SharedTupleStore, timeout: Duration) {
        self.store = store
        self.timeout = timeout
    }

    package var routes: Routes {
        var routes = Routes(RouteOptions(isForPrograms: true, otherSites: .none, counting: .byToken))
        routes.on(.put, "/request") { try await answer($0, "put") }
        routes.on(.get, "/request", by: .shared) { try await answer($0, "get") }
        return routes
    }

    private func answer(_ context: RequestContext, _ type: String) async throws -> Response {
        let body = try await context.body(upTo: GatewayLimits.bodyBytes)
        do {
            let payload = try Self.payload(body, type)
            let store = store.acting(as: try context.credential())
            return try await inTime {
                type == "put" ? try await Self.put(payload, store) : try await Self.get(payload, store)
            }
        } catch {
            return try await fail(error, context)
        }
    }

    private func fail(_ error: any Error, _ context: RequestContext) async throws -> Response {
        let isUnknown =
            switch error {
            case is CancellationError: true
            case let failure as Failure: failure.code == .outcomeUnknown || failure.code == .sessionExpired
            default: false
            }
        guard !isUnknown else {
            context.connection.close()
            throw APIError.busy("the outcome is unknown")
        }
        if let failure = error as? Failure, [.notAllowed, .unknownToken].contains(failure.code) {
            context.refusal.note(failure.message)
        }
        let reason = (error as? Failure)?.message ?? (error as? APIError)?.message ?? "\(error)"
        // The response must not have a member `message`, which the client takes for the address of another server.
        return .json(
            .object([.init("code", .string("fail")), .init("payload", .object([.init("error", .string(reason))]))]))
    }

    /// - Throws: `CancellationError` when the time is up.
    private func inTime(_ body: @escaping @Sendable () async throws -> JSON) async throws -> Response {
        guard let json = try await withTimeout(timeout, body) else { throw CancellationError() }
        return .json(json)
    }

    // MARK: Requests

    private static func payload(_ body: [UInt8], _ type: String) throws -> [JSON.Member] {
        guard case .object(let members) = try JSONParser.parse(body), case .string(type)? = members["type"],
            case .object(let payload)? = members["payload"]
        else {
            throw APIError.malformed(#"the body is {"type":"\#(type)","payload":{…}}"#)
        }
        return payload
    }

    private static func put(_ payload: [JSON.Member], _ store: any TupleStore) async throws -> JSON {
        guard case .string(let user)? = payload["user"], case .string(let topic)? = payload["topic"],
            case .string(let content)? = payload["content"]
        else { throw APIError.malformed("the payload has user, topic and content, each a string") }
        _ = try await PostStore(store: store).post(user: user, topic: topic, message: content)
        return .object([.init("code", .string("success"))])
    }

    private static func get(_ payload: [JSON.Member], _ store: any TupleStore) async throws -> JSON {
        guard case .array(let fields)? = payload["pattern"] else {
            throw APIError.malformed("the payload has a pattern: [user, topic, message], each a value, or null for any")
        }
        let template = Template(
            fields.map { if case .null = $0 { .any } else { .literal(PlainJSON.value($0)) } })
        let found = try await store.read(template, from: BlogSpaces.posts, timeout: .none, consistency: .linearizable)
        guard let tuple = found.tuple?.tuple else { throw APIError(.notFound, "no-match", "no tuple matches") }
        return .object([.init("code", .string("success")), .init("payload", PlainJSON.json(tuple))])
    }
}

extension [JSON.Member] {
    fileprivate subscript(name: String) -> JSON? { first { $0.name == name }?.value }
}
