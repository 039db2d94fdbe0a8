import ByteCoding
import Raft

/// The facts that only a server itself has about its health. It sends them to the others with each status, so each of them finds the same problems.
///
/// It does not pass through the log, so it arrives even if nothing can be written.
package struct ServerReport: Sendable, Equatable {
    /// These limits keep a report within the size that a status allows.
    private static let (mostFailures, mostMembers, textBytes, mostBytes) = (8, 128, 300, 4_096)

    /// The members that the server hears.
    package var heard: [NodeID] = []
    /// See `CheckName.failure`.
    package var failedChecks: [String] = []
    /// The file system with the data directory, in bytes. Both are 0 until they are measured.
    package var freeDiskBytes: UInt64 = 0
    package var diskBytes: UInt64 = 0
    /// When the certificate for other servers expires, in seconds since 1970. Nil if there is none.
    package var peerCertificateExpires: UInt64?
    package var isLogBlocked = false
    package var pictureStoreProblem: PictureStoreProblem?
    /// Nil if the server does not check the site's name, or has not done so yet.
    package var name: NameReport?

    package init() {}

    package func fails(_ check: CheckName) -> Bool { failedChecks.contains { CheckName(ofFailure: $0) == check } }

    /// docs/formats/peer-messages.md describes the bytes.
    package var bytes: [UInt8] {
        var writer = ByteWriter(reserving: 64)
        func write(_ text: String) {
            writer.write(String(decoding: text.utf8.prefix(Self.textBytes), as: UTF8.self))
        }
        writer.writeVarint(UInt64(min(heard.count, Self.mostMembers)))
        for id in heard.prefix(Self.mostMembers) { writer.write(id.rawValue) }
        writer.writeVarint(UInt64(min(failedChecks.count, Self.mostFailures)))
        for failure in failedChecks.prefix(Self.mostFailures) { write(failure) }
        for number in [freeDiskBytes, diskBytes, peerCertificateExpires ?? 0] { writer.writeVarint(number) }
        writer.write(isLogBlocked)
        switch pictureStoreProblem {
        case nil: writer.write(UInt8(0))
        case .outOfOrder(let reason):
            writer.write(UInt8(1))
            write(reason)
        case .shared(let marks):
            writer.write(UInt8(2))
            write(marks.joined(separator: "\n"))
        }
        let withoutName = writer.take()
        guard let name else { return withoutName }
        name.write(to: &writer)
        let all = withoutName + writer.take()
        return all.count <= Self.mostBytes ? all : withoutName
    }

    /// Nil if the bytes are malformed. Later releases may add fields at the end.
    package init?(bytes: [UInt8]) {
        guard let report = try? bytes.withUnsafeBytes({ try Self(reading: ByteReader($0)) }) else { return nil }
        self = report
    }

    private init(reading start: ByteReader) throws(MalformedBytes) {
        var reader = start
        for _ in 0..<(try reader.readCount(of: "members", minimumBytes: 8)) {
            heard.append(NodeID(try reader.readUInt64()))
        }
        for _ in 0..<(try reader.readCount(of: "checks")) { failedChecks.append(try reader.readString()) }
        (freeDiskBytes, diskBytes) = (try reader.readVarint(), try reader.readVarint())
        let expires = try reader.readVarint()
        peerCertificateExpires = expires == 0 ? nil : expires
        isLogBlocked = try reader.readBool()
        switch try reader.readByte() {
        case 0: break
        case 2: pictureStoreProblem = .shared(marks: try reader.readString().split(separator: "\n").map(String.init))
        default: pictureStoreProblem = .outOfOrder(try reader.readString())
        }
        if !reader.isAtEnd { name = try NameReport(reading: &reader) }
    }
}
