import ByteCoding
import Raft
import Replica
import TupleSpace

extension Entry {
    /// What the entry does, in a few words.
    var words: String {
        switch kind {
        case .noop: "the leader’s empty entry"
        case .configuration: "new members"
        case .command: String(Entry.words(ofCommands: payload, withHousekeeping: false).prefix(120))
        }
    }

    /// The commands in an entry's payload. docs/formats/tuples.md describes it.
    /// - Parameter withHousekeeping: whether to name the commands that the leader adds by itself.
    package static func words(ofCommands payload: [UInt8], withHousekeeping: Bool = true) -> String {
        let all: [String] = payload.withUnsafeBytes { raw in
            var (reader, all) = (ByteReader(raw), [String]())
            do {
                _ = (try reader.readByte(), try reader.readUInt64(), try reader.readUInt64())
                while !reader.isAtEnd {
                    let length = try reader.readUInt32()
                    var command = ByteReader(try reader.readRaw(Int(length)))
                    guard try CommandHeader(from: &command).session.rawValue != 0 || withHousekeeping else { continue }
                    all.append(try TupleSpace.Operation(from: &command).words)
                }
            } catch { all.append("an unreadable command") }
            return all
        }
        return all.isEmpty ? "the leader’s housekeeping" : all.joined(separator: "; ")
    }
}

extension PeerMessage {
    /// The message as its sender might say it; nil for heartbeats, and for what is not part of Raft.
    var plainWords: String? {
        switch self {
        case .raft(let message): message.body.plainWords(in: message.term)
        case .forward: "Please append my clients’ commands"
        case .snapshotPiece(let chunk): "Here is my snapshot up to entry \(chunk.index)"
        case .snapshotProgress(let index, _, true): "I have the snapshot up to entry \(index)"
        default: nil
        }
    }
}

extension Message.Body {
    fileprivate func plainWords(in term: Term) -> String? {
        switch self {
        case .preVoteRequest(let request):
            return "Would you vote for me? My log ends with entry \(request.lastIndex) of term \(request.lastTerm)"
        case .preVoteResponse(let response):
            return response.granted ? "I would vote for you" : "I would not vote for you"
        case .voteRequest: return "Vote for me in term \(term)"
        case .voteResponse(let response):
            return "You \(response.granted ? "have" : "do not get") my vote in term \(term)"
        case .appendRequest(let request):
            guard let first = request.entries.first, let last = request.entries.last else { return nil }
            let entries = first.index == last.index ? "entry \(first.index)" : "entries \(first.index) to \(last.index)"
            return "Append \(entries), if your entry \(request.previousIndex) is of term \(request.previousTerm)"
        case .appendResponse(let response):
            switch response.result {
            case .accepted(let match): return "My disk has your log up to entry \(match)"
            case .rejected(let previous, _, _): return "I do not have your entry \(previous)"
            case .alive: return nil
            }
        case .readIndexRequest, .readIndexResponse: return nil
        case .timeoutNow: return "Stand for election now"
        }
    }
}
