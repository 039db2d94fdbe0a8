import Glibc
import ClientProtocol
import Synchronization
import TupleSpace
import ZeroMQ

/// The client port of a server that has no data yet. It refuses every client, and so tells the other servers that this one is empty.
final class EmptyServerPort: Sendable {
    /// Servers of other releases compare this text, so it must not change.
    private static let sentence = "this server is empty, and waits for the servers "
    private let isClosed = Atomic(false)

    /// The list of the empty server that sent this refusal; nil for any other failure.
    static func list(in failure: Failure) -> String? {
        guard failure.code == .notAllowed, failure.message.hasPrefix(sentence) else { return nil }
        return String(failure.message.dropFirst(sentence.count))
    }

    func close() { isClosed.store(true, ordering: .relaxed) }

    /// Blocks until `close` is called. The port is free when this returns.
    func run(at address: Endpoint, _ names: ServerNames) throws {
        var context = try Context()
        try refuseClients(at: address, names, in: context)
        // libzmq closes ports in the background, and only the end of the context waits for that. The authenticator's thread must release it first.
        while !isKnownUniquelyReferenced(&context) { usleep(1_000) }
    }

    private func refuseClients(at address: Endpoint, _ names: ServerNames, in context: Context) throws {
        let authenticator = try ZAPAuthenticator(context: context)
        defer { authenticator.stop() }
        authenticator.setPolicy(.anyKey, forDomain: "clients")
        let socket = try Socket(.router, in: context)
        defer { socket.close() }
        try socket.set(
            .linger(milliseconds: 0), .maximumMessageSize(4_096), .receiveHighWaterMark(4), .sendHighWaterMark(4),
            .curveServer(names.own.keys, domain: "clients"))
        try socket.bind(to: address)
        let poller = Poller()
        _ = poller.add(socket)
        while !isClosed.load(ordering: .relaxed) {
            try poller.wait(milliseconds: 50)
            guard let frames = try socket.receiveFrames(), frames.count == 2 else { continue }
            // A client that knows its cluster must go on to the other servers, so its refusal is not final.
            let code: Failure.Code = Self.hello(frames[1])?.cluster == 0 ? .notAllowed : .noLeader
            var refusal = ClientFrameWriter(reserving: 256)
            refusal.makeRefusal(Failure(code, Self.sentence + names.text))
            _ = try socket.send(frames: [frames[0], refusal.bytes])
        }
    }

    private static func hello(_ bytes: [UInt8]) -> Hello? {
        bytes.withUnsafeBytes { bytes in
            guard var frame = try? ClientFrameReader(bytes), frame.kind == .hello else { return nil }
            return try? Hello(from: &frame.reader)
        }
    }
}
