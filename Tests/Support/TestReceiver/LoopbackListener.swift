import CTestTLS
import Foundation
import Synchronization

/// Accepts connections on loopback as long as it is held, and gives each one a thread. Accepted connections outlive it.
public final class LoopbackListener: Sendable {
    public struct Failure: Error {
        let reason: String
    }

    /// It is `Sendable` because nothing changes OpenSSL's context after it is made.
    private final class Identity: @unchecked Sendable {
        let pointer: OpaquePointer

        init(certificate: [UInt8], key: [UInt8]) throws {
            let (chain, key) = (String(decoding: certificate, as: UTF8.self), String(decoding: key, as: UTF8.self))
            guard let pointer = test_tls_identity_make(chain, key) else {
                throw Failure(reason: "the certificate or its key cannot be used")
            }
            self.pointer = pointer
        }

        deinit { test_tls_identity_free(pointer) }
    }

    /// The listener and its thread share the socket. It is closed when both have ended, so that neither can meet a reused descriptor.
    private final class Socket: Sendable {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        let accepted = Atomic(0)

        deinit { close(descriptor) }
    }

    public let port: Int
    private let listening = Socket()

    /// The number of connections so far.
    public var connectionCount: Int { listening.accepted.load(ordering: .sequentiallyConsistent) }

    /// - Parameters:
    ///   - tls: a certificate chain and its key as PEM, or nil for no encryption.
    ///   - serve: may block. The connection is closed when it returns.
    public init(
        tls: (certificate: [UInt8], key: [UInt8])? = nil, serve: @escaping @Sendable (LoopbackConnection) -> Void
    ) throws {
        let identity = try tls.map { try Identity(certificate: $0.certificate, key: $0.key) }
        port = try Self.listen(on: listening.descriptor)
        Thread.detachNewThread { [listening] in Self.accept(from: listening, identity, serve) }
    }

    /// The shutdown refuses further connections at once, and ends the thread's `accept`.
    deinit { shutdown(listening.descriptor, Int32(SHUT_RDWR)) }

    /// Returns the port.
    private static func listen(on descriptor: Int32) throws -> Int {
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isListening = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, length) == 0 && Glibc.listen(descriptor, SOMAXCONN) == 0
                    && getsockname(descriptor, $0, &length) == 0
            }
        }
        guard isListening else { throw Failure(reason: String(cString: strerror(errno))) }
        return Int(address.sin_port.bigEndian)
    }

    private static func accept(
        from listening: Socket, _ identity: Identity?, _ serve: @escaping @Sendable (LoopbackConnection) -> Void
    ) {
        // The connections' threads inherit this mask. A write to a closed connection would end the tests otherwise.
        var signals = sigset_t()
        sigfillset(&signals)
        pthread_sigmask(SIG_BLOCK, &signals, nil)
        while true {
            let descriptor = Glibc.accept(listening.descriptor, nil, nil)
            guard descriptor >= 0 else {
                if errno == EINVAL { return } else { continue }
            }
            _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
            var isOn: Int32 = 1
            setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &isOn, socklen_t(MemoryLayout<Int32>.size))
            listening.accepted.add(1, ordering: .sequentiallyConsistent)
            Thread.detachNewThread {
                defer { close(descriptor) }
                guard let identity else { return serve(LoopbackConnection(descriptor, session: nil)) }
                guard let session = test_tls_accept(identity.pointer, descriptor) else { return }
                serve(LoopbackConnection(descriptor, session: session))
                test_tls_end(session)
            }
        }
    }
}
