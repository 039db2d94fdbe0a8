import Certificates
import Foundation
import Raft
import Testing
import ZeroMQ

@testable import PeerTransport

/// Real connections over the loopback interface, with certificates of one authority in files.
final class HTTPWorld: TransportWorld {
    let isSecure: Bool
    let timeout = 60_000
    let authority: CertificateAuthority
    let directory: String
    private var running: [PeerTransport] = []
    private var clients: [UncheckedClient] = []
    private let origin = ContinuousClock.now

    init(isSecure: Bool) throws {
        self.isSecure = isSecure
        authority = try CertificateAuthority(named: "test", days: 1)
        directory = FileManager.default.temporaryDirectory.appendingPathComponent("starling-\(UUID())").path
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    }

    deinit {
        for transport in running { transport.close() }
        for client in clients { client.close() }
        try? FileManager.default.removeItem(atPath: directory)
    }

    var now: MonotonicTime {
        let (seconds, attoseconds) = (ContinuousClock.now - origin).components
        return MonotonicTime(nanoseconds: UInt64(seconds) * 1_000_000_000 + UInt64(attoseconds / 1_000_000_000) + 1)
    }

    func files(for keys: CurveKeyPair) throws -> CertificateFiles {
        let name = keys.publicKey.bytes.prefix(8).map { String($0, radix: 16) }.joined()
        let files = CertificateFiles(inDirectory: directory, ofServer: name)
        if !FileManager.default.fileExists(atPath: files.certificate) {
            try authority.issue(for: keys.publicKey, named: name, hosts: ["localhost", "127.0.0.1"], days: 1)
                .write(to: files, authority: authority)
        }
        return files
    }

    private func security(_ keys: CurveKeyPair) throws -> HTTPPeerSecurity {
        isSecure ? .tls(try files(for: keys), member: keys.publicKey) : .none
    }

    func makeTransport(_ identity: Identity, at address: String?, limits: TransportLimits) throws -> PeerTransport {
        let carrier = try HTTPPeerCarrier(
            bindAddress: address ?? "127.0.0.1:0", security: try security(identity.keys), limits: limits,
            log: { _, _ in })
        let transport = PeerTransport(
            node: identity.id, cluster: identity.cluster, carrier: carrier, limits: limits, log: { _ in })
        running.append(transport)
        return transport
    }

    func stop(_ transport: PeerTransport) throws {
        transport.close()
        running.removeAll { $0 === transport }
    }

    func inject(_ frames: [[UInt8]], with keys: CurveKeyPair, to station: Station) throws {
        // A stream has no frames that are not whole, but for those whose length is beyond the limit.
        let frame = frames.count == 1 ? frames[0] : []
        let length = frame.isEmpty ? UInt32.max : UInt32(frame.count)
        let bytes = withUnsafeBytes(of: length.littleEndian, Array.init) + frame
        let request = "POST /v1/peers/main HTTP/1.1\r\nHost: test\r\nTransfer-Encoding: chunked\r\n\r\n"
        let head = request + String(bytes.count, radix: 16) + "\r\n"
        _ = try send(Array(head.utf8) + bytes + Array("\r\n".utf8), with: keys, to: station)
    }

    /// Opens a connection that is authenticated with the given keys, if the world is secure, and sends bytes as they are.
    func send(_ bytes: some Sequence<UInt8>, with keys: CurveKeyPair, to station: Station) throws -> UncheckedClient {
        let certificate = isSecure ? try files(for: keys).load(for: keys.publicKey).own : nil
        let client = try UncheckedClient(to: station.address, showing: certificate, sending: Array(bytes))
        clients.append(client)
        return client
    }

    func pass() throws { try Poller().wait(milliseconds: 1) }
}
