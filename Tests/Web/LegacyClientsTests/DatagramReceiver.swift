import Foundation
import Testing

/// Hears what is sent to a UDP port of this machine.
actor DatagramReceiver {
    nonisolated let port: Int
    private let reader: any DispatchSourceRead
    private var datagrams: AsyncStream<String>.Iterator

    init() async throws {
        let descriptor = socket(AF_INET, CInt(SOCK_DGRAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var address = sockaddr_in()
        (address.sin_family, address.sin_addr.s_addr) = (sa_family_t(AF_INET), INADDR_LOOPBACK.bigEndian)
        let isBound = withUnsafeMutableBytes(of: &address) { bytes in
            var length = socklen_t(bytes.count)
            let pointer = bytes.baseAddress?.assumingMemoryBound(to: sockaddr.self)
            return bind(descriptor, pointer, length) == 0 && getsockname(descriptor, pointer, &length) == 0
        }
        try #require(isBound)
        port = Int(address.sin_port.bigEndian)
        let (stream, source) = AsyncStream.makeStream(of: String.self)
        datagrams = stream.makeAsyncIterator()
        reader = DispatchSource.makeReadSource(fileDescriptor: descriptor)
        reader.setEventHandler { @Sendable in
            var bytes = [UInt8](repeating: 0, count: 1 << 16)
            let count = recv(descriptor, &bytes, bytes.count, 0)
            if count >= 0 { source.yield(String(decoding: bytes.prefix(count), as: UTF8.self)) }
        }
        reader.setCancelHandler { @Sendable in
            Glibc.close(descriptor)
            source.finish()
        }
        reader.resume()
    }

    func next() async -> String? {
        var iterator = datagrams
        defer { datagrams = iterator }
        return await iterator.next(isolation: self)
    }

    func next(_ count: Int) async -> [String] {
        var found: [String] = []
        while found.count < count, let one = await next() { found.append(one) }
        return found
    }

    func close() { reader.cancel() }
}
