import Glibc
import HTTPMessages
import WebBasics

/// Finds the handler for a method and a path. This is a table, because it must also say which methods a path allows.
package struct Routes: Sendable {
    package typealias Handler = @Sendable (RequestContext) async throws -> Response

    /// The threads on which responses are made.
    package enum Threads: Sendable {
        /// The threads that also serve writes, streams and health checks. They are for responses that cost next to
        /// nothing.
        case shared
        /// The readers' threads (`ReadThreads`).
        case readers
    }

    package struct Route: Sendable {
        package let method: HTTPRequest.Method
        /// The pattern as it was registered, for the metrics.
        package let pattern: String
        package let options: RouteOptions
        fileprivate let components: [Component]
        fileprivate(set) var handler: Handler
    }

    fileprivate enum Component: Sendable {
        case literal(String)
        /// `:name` matches any component that is not empty, and `@:name` matches the text after an @.
        case variable(prefix: String, name: String)

        init(_ text: String) {
            let prefix = text.hasPrefix("@") ? "@" : ""
            let isVariable = text.hasPrefix(prefix + ":")
            self =
                isVariable ? .variable(prefix: prefix, name: String(text.dropFirst(prefix.count + 1))) : .literal(text)
        }

        func takes(_ component: String) -> Bool {
            switch self {
            case .literal(let text): text == component
            case .variable(let prefix, _):
                component.utf8.count > prefix.utf8.count && component.utf8.starts(with: prefix.utf8)
            }
        }
    }

    package enum Match: Sendable {
        case found(Route, parameters: [String: String])
        case methodNotAllowed(allowed: [HTTPRequest.Method], RouteOptions)
        case notFound(RouteOptions)
        /// The path is not percent-encoded UTF-8.
        case malformed(RouteOptions)

        /// The options for the request. If it has no route, these are the properties that the routes near its URL have in common.
        package var options: RouteOptions {
            switch self {
            case .found(let route, _): route.options
            case .methodNotAllowed(_, let options), .notFound(let options), .malformed(let options): options
            }
        }
    }

    /// The properties that a path shares with all patterns that may match it.
    private struct Shape: Hashable {
        var count: Int
        var first: String

        init(_ components: [String]) {
            count = components.count
            first = components.first ?? ""
            // The rest of the component is a person's name.
            if first.utf8.first == UInt8(ascii: "@") { first = "@" }
        }
    }

    private var routes: [Shape: [Route]] = [:]
    /// The routes without a variable component, by their patterns. Most requests match one of these.
    private var literals: [String: [HTTPRequest.Method: Route]] = [:]

    /// The properties that all routes with the same first component have in common, by this component.
    private var common: [String: RouteOptions] = [:]
    private let defaultOptions: RouteOptions

    /// - Parameter defaultOptions: the options of routes that name none, and of URLs whose first component no route has.
    package init(_ defaultOptions: RouteOptions = .page) { self.defaultOptions = defaultOptions }

    package var all: [Route] { Array(routes.values.joined()) }

    /// The pattern begins with `/` and a component that is not variable, or `@:name`. A handler for GET also answers HEAD.
    /// - Parameter threads: nil for the readers' threads for GET, and the shared ones for all other methods.
    package mutating func on(
        _ method: HTTPRequest.Method, _ pattern: String, _ options: RouteOptions? = nil, by threads: Threads? = nil,
        _ handler: @escaping Handler
    ) {
        var handler = handler
        if threads ?? (method == .get ? .readers : .shared) == .readers {
            handler = { [handler] context in try await context.respondAmongReaders(handler) }
        }
        let components = Self.components(pattern)
        let route = Route(
            method: method, pattern: pattern, options: options ?? defaultOptions,
            components: components.map(Component.init), handler: handler)
        add(route, with: Shape(components))
    }

    /// Serves documents at the URL of a page. Caches learn that the response depends on the header `Accept`.
    /// - Parameter answer: returns nil to let the page answer. It runs on the readers' threads.
    package mutating func onDocument(
        at pattern: String, if isWanted: @escaping @Sendable (_ accept: String) -> Bool,
        _ answer: @escaping @Sendable (RequestContext) async throws -> Response?
    ) {
        let shape = Shape(Self.components(pattern))
        guard let index = routes[shape]?.firstIndex(where: { $0.method == .get && $0.pattern == pattern }),
            let page = routes[shape]?[index].handler
        else { preconditionFailure("there is no page at \(pattern)") }
        let handler: Handler = { context in
            var response: Response?
            if let accept = context.request.headers[.accept], isWanted(accept) {
                response = try await context.amongReaders(answer)
            }
            var found = if let response { response } else { try await page(context) }
            if !found.headers[values: .vary].contains("Accept") {
                found.headers.append(HTTPField(name: .vary, value: "Accept"))
            }
            return found
        }
        routes[shape]?[index].handler = handler
        literals[pattern]?[.get]?.handler = handler
    }

    /// Adds another table's routes. If several routes match a path, one without variables answers, or else the first that was added.
    package mutating func add(_ other: Routes) {
        for (shape, routes) in other.routes {
            for route in routes { add(route, with: shape) }
        }
    }

    private mutating func add(_ route: Route, with shape: Shape) {
        routes[shape, default: []].append(route)
        if !route.pattern.containsBytes(of: ":") {
            literals[route.pattern, default: [:]][route.method] = route
        }
        common[shape.first] = common[shape.first]?.common(with: route.options) ?? route.options
    }

    /// Splits a path into its components. Repeated slashes and a slash at the end make no difference, as in Mastodon.
    private static func components(_ path: String) -> [String] {
        // Split by bytes: going through characters took longer than all the rest of finding a route.
        // Short strings need no reference counts, unlike substrings.
        var path = path
        return path.withUTF8 { bytes in
            bytes.split(separator: UInt8(ascii: "/")).map {
                String(decoding: UnsafeBufferPointer(rebasing: $0), as: UTF8.self)
            }
        }
    }

    /// The same path without repeated slashes.
    static func withSingleSlashes(_ path: String) -> String {
        guard path.withCString({ strstr($0, "//") != nil }) else { return path }
        return path.reduce(into: "") { text, next in
            if next != "/" || text.last != "/" { text.append(next) }
        }
    }

    package func match(_ method: HTTPRequest.Method, _ path: String) -> Match {
        let sought = method == .head ? .get : method
        if let route = literals[path]?[sought] { return .found(route, parameters: [:]) }
        var components = Self.components(path)
        // Some programs encode the @ before a name.
        if let first = components.first, first.utf8.starts(with: "%40".utf8) {
            components[0] = "@" + first.dropFirst(3)
        }
        let shape = Shape(components)
        var others: [Route] = []
        for route in routes[shape] ?? [] {
            guard zip(route.components, components).allSatisfy({ $0.takes($1) }) else { continue }
            guard route.method == sought else {
                others.append(route)
                continue
            }
            guard let parameters = Self.parameters(route.components, components) else {
                return .malformed(route.options)
            }
            return .found(route, parameters: parameters)
        }
        guard let first = others.first else {
            let options = common[shape.first] ?? defaultOptions
            // Programs for Ruby on Rails may name the format that they want. Only programs get JSON.
            let ending = ".json"
            guard options.isForPrograms, path.hasSuffix(ending) else { return .notFound(options) }
            return match(method, String(path.dropLast(ending.utf8.count)))
        }
        var allowed = others.map(\.method)
        if allowed.contains(.get) { allowed.append(.head) }
        return .methodNotAllowed(
            allowed: allowed, others.dropFirst().reduce(first.options) { $0.common(with: $1.options) })
    }

    private static func parameters(_ pattern: [Component], _ path: [String]) -> [String: String]? {
        var parameters: [String: String] = [:]
        for case (.variable(let prefix, let name), let component) in zip(pattern, path) {
            guard let decoded = PercentCoding.decode(component.dropFirst(prefix.count)) else { return nil }
            parameters[name] = decoded
        }
        return parameters
    }
}
