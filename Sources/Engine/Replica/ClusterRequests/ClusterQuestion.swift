import ByteCoding
import Raft

/// A request on its way from the server that was asked to the leader.
public struct ClusterQuestion: Equatable, Sendable {
    /// The request's id, chosen by the asking server, which never uses an id again, even after a restart.
    public var id: UInt64
    /// Whether the request was sent before, perhaps to another leader. Changes that are already in place were then probably made by that leader.
    public var isRepeat: Bool
    /// The leader's term when the request was first sent. If there is a leader of a later term by now, a transfer has succeeded.
    public var term: Term
    public var request: ClusterRequest
}

/// The encoding: see docs/formats/peer-messages.md.
extension ClusterQuestion {
    static let version: UInt8 = 1

    func encode(into writer: inout ByteWriter) {
        writer.write(ClusterQuestion.version)
        writer.write(id)
        writer.write(isRepeat)
        writer.write(term.rawValue)
        request.encode(into: &writer)
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        let version = try reader.readByte("version of a cluster request")
        guard version == ClusterQuestion.version else {
            throw MalformedBytes(
                "version \(version) of a cluster request; this program knows \(ClusterQuestion.version)",
                at: reader.offset - 1)
        }
        id = try reader.readUInt64("request id")
        isRepeat = try reader.readBool("repeated")
        term = Term(try reader.readUInt64("term"))
        request = try ClusterRequest(from: &reader)
    }
}
