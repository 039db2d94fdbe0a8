import HTTPServer
import HTTPMessages
import Localization
import ServerLogging
import Microblog
import TupleSpace

package struct AdaptorConfiguration: Sendable {
    package var host: String
    /// 0 for any free port.
    package var port: Int
    /// The maximum number of connections. Others wait to be accepted.
    package var clients: Int
    /// The time that open calls get to finish when the server stops.
    package var stopTimeout: Duration

    package init(host: String = "127.0.0.1", port: Int, clients: Int = 4_096, stopTimeout: Duration = .seconds(5)) {
        self.host = host
        self.port = port
        self.clients = clients
        self.stopTimeout = stopTimeout
    }
}

/// An adaptor with its own port.
package struct AdaptorServer: Sendable {
    private var listener: HTTPListener

    /// Makes an adaptor for the posts.
    /// - Parameter store: the store with the rights of the adaptor's user.
    package init(
        store: any TupleStore, configuration: AdaptorConfiguration, logger: Logger = Logger(label: "starling.adaptor")
    ) {
        self.init(LegacyBlog(store: store), configuration, logger)
    }

    /// Makes a naming server.
    /// - Parameter sharedDoor: the address of an adaptor that belongs to no single user.
    /// - Parameter servers: the names of the cluster's servers, and the addresses of their pages.
    package init(
        namesIn store: any TupleStore, sharedDoor: String,
        servers: @escaping @Sendable () async throws -> [(name: String, uri: String)],
        configuration: AdaptorConfiguration, logger: Logger = Logger(label: "starling.names")
    ) {
        self.init(NamingSpace(store: store, sharedDoor: sharedDoor, servers: servers), configuration, logger)
    }

    private init(_ space: any AdaptorSpace, _ configuration: AdaptorConfiguration, _ logger: Logger) {
        let openRequests = OpenRequests()
        var routes = Routes()
        Adaptor(space: space, openRequests: openRequests).add(to: &routes)
        let names = HostNames(host: configuration.host)
        let responder = GatewayResponder(
            routes: routes, logger: logger,
            entrance: { context in
                let request = context.request.head
                // An adaptor acts for its user, whoever calls it. So it must refuse calls from web pages.
                guard request.headerFields[.origin] == nil else {
                    throw APIError(.forbidden, "foreign-origin", "an adaptor accepts no requests from web pages")
                }
                try await names.check(request)
            },
            errorPage: { error, _ in Self.sentence(error) })
        listener = HTTPListener(
            host: configuration.host, port: configuration.port,
            // The clients are programs of one user, mostly on one machine, so one of them may use all connections.
            connections: OpenConnections(limit: configuration.clients, share: configuration.clients),
            stopTimeout: configuration.stopTimeout, responder: responder.respond, openRequests: openRequests,
            logger: logger)
        // A call is little work, and changing threads would cost more than the work itself. Nothing in an adaptor blocks.
        listener.runsHandlersOnLoops = true
    }

    /// Serves until the task is cancelled, then lets calls in progress end and returns.
    /// - Parameter onReady: called once with the port on which it listens.
    /// - Throws: `GatewayError` if it cannot listen.
    package func run(onReady: @escaping @Sendable (_ port: Int) async -> Void = { _ in }) async throws {
        try await listener.run(onReady: onReady)
    }

    /// The response to requests that are no calls.
    private static func sentence(_ error: APIError) -> Response {
        Response(
            status: error.status, headers: [.contentType: "text/plain; charset=utf-8"],
            body: .init(text: error.message + "\n"))
    }
}
