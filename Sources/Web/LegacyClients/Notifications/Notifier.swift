import HTTPServer
import Microblog
import StarlingSockets
import TupleJSON
import TupleSpace

/// The addresses for notifications, and the events to announce. The defaults are those of the first platform.
package struct NotifierConfiguration: Sendable {
    package var name: String
    /// The payload of `start`: the address of the user's tuplespace, as the first platform called it.
    package var start: String
    /// The payload of `adapter`.
    package var adapter: String
    package var addresses: [(host: String, port: Int)]
    /// Tuples that match no filter are not announced.
    package var filters: [Template]

    package static let defaultAddresses = [(host: "224.0.0.1", port: 54_321), (host: "224.0.0.1", port: 54_322)]
    package static let defaultFilters = (2...5).map { Template(Array(repeating: .any, count: $0)) }

    package init(
        name: String, start: String, adapter: String, addresses: [(host: String, port: Int)] = defaultAddresses,
        filters: [Template] = defaultFilters
    ) {
        self.name = name
        self.start = start
        self.adapter = adapter
        self.addresses = addresses
        self.filters = filters
    }
}

/// Announces by UDP what a user does to the posts, with whatever client, as the legacy platform did. See docs/programming/legacy-clients.md. Nothing
/// in Starling listens to these datagrams.
package struct Notifier: Sendable {
    private let configuration: NotifierConfiguration
    private let destinations: [SocketAddress]
    private let store: any TupleStore
    /// The store with the rights of a visitor, because everybody in the network can read the datagrams.
    private let open: any TupleStore
    private let sender: DatagramSender
    private let announcements: Announcements
    /// The pause after a failure.
    private let pause: Duration
    private let onNotice: @Sendable (String) -> Void

    /// - Parameters:
    ///   - store: the store with the user's rights.
    ///   - open: the store with a visitor's rights.
    ///   - onNotice: called with a sentence about events that were not announced.
    /// - Throws: if an address is invalid.
    package init(
        _ configuration: NotifierConfiguration, store: any TupleStore, open: any TupleStore, sender: DatagramSender,
        pause: Duration = .seconds(1), onNotice: @escaping @Sendable (String) -> Void
    ) throws {
        self.configuration = configuration
        destinations = try configuration.addresses.map { try SocketAddress.of($0.host, port: $0.port) }
        self.store = store
        self.open = open
        self.sender = sender
        self.pause = pause
        self.onNotice = onNotice
        announcements = Announcements(store: store, name: configuration.name)
    }

    /// Announces events until the task is cancelled.
    package func run() async {
        await announce("start", configuration.start)
        await announce("adapter", configuration.adapter)
        while !Task.isCancelled {
            do {
                try await follow()
            } catch let failure as Failure where failure.code == .positionGone {
                onNotice("some of \(configuration.name)'s events were not announced: \(failure.message)")
                _ = try? await announcements.begin(at: await now())
            } catch {
                // The cluster has no leader, or the server stops. The stored position says where to continue.
                try? await Task.sleep(for: pause)
            }
        }
    }

    private func now() async throws(Failure) -> Position {
        try await store.read(Template([.any]), from: Announcements.space, timeout: .none, consistency: .linearizable)
            .position
    }

    /// Announces events. Returns when another adaptor of the same user has moved the position.
    private func follow() async throws {
        var announced = try await announcements.position()
        var movedAt = ContinuousClock.now
        var hasSeenMore = false
        for try await batch in try await open.events(matching: nil, in: BlogSpaces.posts, after: announced) {
            let own = batch.events.compactMap(notification)
            hasSeenMore = hasSeenMore || !batch.events.isEmpty
            // Events of other users move the position, too, but rarely. Otherwise, the servers would forget the events after it.
            guard !own.isEmpty || ContinuousClock.now - movedAt > .seconds(hasSeenMore ? 10 : 43_200) else { continue }
            guard try await announcements.move(from: announced, to: batch.position) else { return }
            announced = batch.position
            movedAt = .now
            hasSeenMore = false
            for (event, payload) in own { await announce(event, payload) }
        }
    }

    /// Returns nil if the event is not for this user to announce.
    private func notification(of event: Event) -> (event: String, payload: String)? {
        let tuple = event.tuple.tuple
        guard isOwn(event), configuration.filters.contains(where: { $0.matches(tuple) }) else { return nil }
        let word =
            switch event.kind {
            // Clients that keep a copy must write the tuple again.
            case .write, .replace, .giveBack: "write"
            case .take: "take"
            case .expire: "delete"
            }
        return (word, PlainJSON.text(tuple))
    }

    /// Whether the event belongs to this user. If the client had no user, the event belongs to the user in the tuple's first field.
    private func isOwn(_ event: Event) -> Bool {
        guard event.caller.isEmpty else { return event.caller.utf8.elementsEqual(configuration.name.utf8) }
        return event.tuple.tuple.fields.first == .string(configuration.name)
    }

    private func announce(_ event: String, _ payload: String) async {
        let bytes = Array("\(configuration.name) \(event) \(payload)".utf8)
        guard bytes.count <= DatagramSender.longest else {
            return onNotice(
                "\(configuration.name)'s \(event) of \(bytes.count) bytes was not announced: a datagram has at most \(DatagramSender.longest)"
            )
        }
        for address in destinations {
            do {
                try await sender.send(bytes, to: address)
            } catch {
                onNotice("\(configuration.name)'s \(event) was not announced at \(address): \(error)")
            }
        }
    }
}
