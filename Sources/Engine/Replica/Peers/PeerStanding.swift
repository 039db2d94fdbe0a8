import ByteCoding
import Raft

/// The part of a status that servers send from feature level 13 on.
public struct PeerStanding: Sendable, Equatable {
    public static let maximumReportBytes = 4_096

    /// Nil if the sender should not lead.
    public var place: LeaderPlace?
    public var leaseTime: ToldLeaseTime
    /// The shell's report on the sender's health. The replica does not read it.
    public var report: [UInt8]
}

extension PeerStanding {
    func encode(into writer: inout ByteWriter) {
        writer.write(place?.voters ?? 0)
        writer.write(place?.roundTrip ?? 0)
        writer.write(leaseTime.term.rawValue)
        writer.write(leaseTime.milliseconds)
        writer.writePrefixed(report)
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        let (voters, roundTrip) = (try reader.readByte("voters"), try reader.readUInt64("round trip"))
        guard voters > 0 || roundTrip == 0 else { throw MalformedBytes("a round trip to nobody", at: reader.offset) }
        place = voters > 0 ? LeaderPlace(voters: voters, roundTrip: roundTrip) : nil
        let term = Term(try reader.readUInt64("term"))
        leaseTime = ToldLeaseTime(term: term, milliseconds: try reader.readUInt64("lease time"))
        report = try reader.readPrefixedArray("report")
        guard report.count <= Self.maximumReportBytes else {
            throw MalformedBytes("a report of more than \(Self.maximumReportBytes) bytes", at: reader.offset)
        }
    }
}
