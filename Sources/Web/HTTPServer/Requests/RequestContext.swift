import HTTPMessages
import WebBasics

/// One request, as a handler sees it.
package struct RequestContext: Sendable {
    /// The part that never changes. It is one object, because contexts are copied at each step of a request.
    private final class Arrival: Sendable {
        let request: Request
        let connection: Connection
        let origin: RequestOrigin
        let path: String
        let refusal = Refusal()

        init(_ request: Request, on connection: Connection, _ origin: RequestOrigin) {
            self.request = request
            self.connection = connection
            self.origin = origin
            path = Routes.withSingleSlashes(request.uri.path)
        }
    }

    private let arrival: Arrival
    package var request: Request { arrival.request }
    package var connection: Connection { arrival.connection }
    package var origin: RequestOrigin { arrival.origin }
    /// The path without the query, and without repeated slashes.
    package var path: String { arrival.path }
    /// The options of the request's route.
    package var options = RouteOptions.page
    /// The pattern of the request's route.
    package var pattern = ""
    /// The path's variable components by name, percent-decoded.
    package var parameters: [String: String] = [:]
    package var query: [(name: String, value: String)] = []
    /// The names of the parameters that `query` lacks, because they are not UTF-8.
    private var undecodable: [String] = []
    package var caller = Caller()
    package var refusal: Refusal { arrival.refusal }
    /// Counts the request's memory until the handler returns, or as long as a response's body keeps it. Nil before the caller is known.
    package var memory: RequestMemory.Reservation?
    /// Nil if all responses are made on the same threads, or if this response is already being made on the readers'
    /// threads.
    var readThreads: ReadThreads?

    package init(
        _ request: Request, on connection: Connection, _ origin: RequestOrigin, readThreads: ReadThreads? = nil
    ) {
        arrival = Arrival(request, on: connection, origin)
        self.readThreads = readThreads
    }

    /// The name under which the caller takes turns and has a share of the memory: the user if known, or else the address.
    package var payer: String { caller.identity?.userName ?? origin.network }

    /// Makes a response, or a part of it, on the readers' threads, so that no write waits for it.
    /// - Throws: 429 if too many requests of this caller wait there; otherwise the closure's error.
    package func amongReaders<Answer>(_ body: (RequestContext) async throws -> Answer) async throws -> Answer {
        guard let readThreads else { return try await body(self) }
        var context = self
        context.readThreads = nil
        return try await readThreads.run(for: payer) { [context] in try await body(context) }
    }

    /// Makes a whole response `amongReaders`, and compresses it there. A second turn for that would wake two more threads.
    package func respondAmongReaders(_ body: (RequestContext) async throws -> Response) async throws -> Response {
        guard readThreads != nil else { return try await body(self) }
        return try await amongReaders { context in
            var response = try await body(context)
            Compression.prepare(&response, for: context)
            return response
        }
    }

    /// Does the work of an open stream on the readers' threads. All streams together have one turn there, which their callers share.
    package func amongStreams<Answer>(_ body: () async throws -> Answer) async rethrows -> Answer {
        guard let readThreads else { return try await body() }
        return try await readThreads.runStream(for: payer, body)
    }

    private static let notUTF8 = APIError.malformed("the query is not percent-encoded UTF-8")

    /// A page refuses only the parameters that it reads, because other sites add their own to links, in any encoding.
    mutating func setQuery(_ text: String) throws(APIError) {
        if let pairs = PercentCoding.pairs(text) { return query = pairs }
        guard !options.isForPrograms else { throw Self.notUTF8 }
        for part in text.split(separator: "&") {
            if let pair = PercentCoding.pairs(String(part)) {
                query += pair
            } else {
                undecodable.append(String(part.prefix { $0 != "=" }))
            }
        }
    }

    /// - Throws: 400 if a query parameter is given twice, or if a program sends an unknown one, so that nothing is silently ignored. Pages ignore
    ///   unknown parameters, because other sites add their own to links.
    package func query(allowing names: String...) throws(APIError) -> [String: String] {
        guard !undecodable.contains(where: names.contains) else { throw Self.notUTF8 }
        var values: [String: String] = [:]
        for (name, value) in query {
            guard names.contains(name) else {
                guard options.isForPrograms else { continue }
                let known =
                    names.isEmpty ? "this route takes none" : "this route takes \(names.joined(separator: ", "))"
                throw .malformed("unknown query parameter '\(name.prefix(32))': \(known)")
            }
            guard values.updateValue(value, forKey: name) == nil else {
                throw .malformed("the query parameter '\(name)' is given twice")
            }
        }
        return values
    }

    /// A variable component of the path. It exists if the route names it.
    package func parameter(_ name: String) -> String { parameters[name] ?? "" }

    /// Reads the whole body.
    /// - Throws: 413 if it is longer than `limit` bytes; `busy` if the caller's requests hold too much memory.
    package func body(upTo limit: Int) async throws -> [UInt8] {
        try checkBodyLength(upTo: limit)
        let body = try await request.body.collect(upTo: limit) { try memory?.add(body: $0) }
        guard let body else { throw APIError.tooLarge(limit) }
        return body
    }

    /// Some apps name this type in all their requests, also in those without a body.
    package var hasJSONBody: Bool {
        (request.headers.contains(.contentLength) || request.headers.contains(.transferEncoding))
            && mediaType == "application/json"
    }

    /// Call this before you read the body. The first read tells a client that sent `Expect: 100-continue` to send it.
    /// - Throws: 413 if the client announces more than `limit` bytes, so that it need not send them in vain.
    package func checkBodyLength(upTo limit: Int) throws(APIError) {
        if let length = request.headers[.contentLength].flatMap({ Int($0) }), length > limit {
            throw .tooLarge(limit)
        }
    }

    /// The media type of the body, without parameters, in lower case.
    package var mediaType: String {
        let field = request.headers[.contentType] ?? ""
        // Nearly every program sends exactly this. The code below is slower.
        if field == "application/json" { return field }
        let type = field.prefix { $0 != ";" }.lowercased()
        return String(type.drop { $0 == " " }.prefix { $0 != " " })
    }
}

extension APIError {
    package static func tooLarge(_ limit: Int) -> APIError {
        APIError(.contentTooLarge, "too-large", "the body is larger than \(limit) bytes")
    }
}
