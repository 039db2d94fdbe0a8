import ByteCoding
import Raft
import TupleSpace

/// A message between the replicas of two servers. The transport has checked the sender, the cluster and the receiver.
///
/// The first byte is the kind. docs/formats/peer-messages.md describes the rest.
public enum PeerMessage: Sendable, Equatable {
    case raft(Message)
    /// Commands for the leader, in the encoding that batches use.
    case forward([[UInt8]])
    /// The leader refused these commands. They were certainly not done because of this message.
    case refused([CommandKey])
    /// The clients of these sessions are alive.
    case keepAlive([SessionID])
    case status(PeerStatus)
    /// The receiver of a snapshot has stored this much of it, or all of it.
    case snapshotProgress(index: LogIndex, nextOffset: UInt64, complete: Bool)
    /// An operator's request, for the leader.
    case clusterQuestion(ClusterQuestion)
    case clusterAnswer(id: UInt64, ClusterOutcome)
    /// A piece of a snapshot with a checksum. Decoding fails if the checksum is wrong.
    case snapshotPiece(SnapshotChunk)
    /// The receiver of a snapshot has discarded everything that it had of it, for this reason. A `snapshotProgress` with the offset 0 follows.
    case snapshotRefused(index: LogIndex, reason: String)
    /// The receiver once had all entries up to this index, committed and on its disk, but has reported less. Sent from feature level 6 on.
    case reminder(index: LogIndex, term: Term)
    /// The bytes of memory that the sender has for the tuplespace. Sent from feature level 7 on.
    case memory(UInt64)
    /// The same for the sender's disk. Sent from feature level 10 on.
    case disk(UInt64)
    /// The sender's wall clock. Sent from feature level 7 on.
    case clock(PeerClock)
    /// What slows the sender down. Sent from feature level 10 on, like `linkTest`.
    case strain(PeerStrain)
    case linkTest(LinkTestMessage)
    /// Why the sender cannot serve. Sent from feature level 11 on, like `stateRequest`.
    case obstacle(ServingObstacle)
    /// The sender has no state, and asks for a full snapshot of this index or a later one.
    case stateRequest(atLeast: LogIndex)

    private enum Kind: UInt8 {
        case raft = 1, forward, refused, keepAlive, status
        /// A piece without a checksum, which the first release sends to servers that it has not heard yet.
        case uncheckedPiece
        case snapshotProgress, clusterQuestion
        case clusterAnswer, snapshotPiece, snapshotRefused, reminder, clock, memory, strain, linkTest, disk
        case obstacle, stateRequest, statusWithStanding
    }

    /// Encodes the message.
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .raft(let message):
            PeerMessage.encode(raft: message, into: &writer)
        case .forward(let commands):
            writer.write(Kind.forward.rawValue)
            writer.writeVarint(UInt64(commands.count))
            for command in commands { writer.writePrefixed(command) }
        case .refused(let keys):
            writer.write(Kind.refused.rawValue)
            writer.writeVarint(UInt64(keys.count))
            for key in keys {
                writer.write(key.session.rawValue)
                writer.write(key.sequence)
            }
        case .keepAlive(let sessions):
            writer.write(Kind.keepAlive.rawValue)
            writer.writeVarint(UInt64(sessions.count))
            for session in sessions { writer.write(session.rawValue) }
        case .status(let status):
            writer.write((status.standing == nil ? Kind.status : .statusWithStanding).rawValue)
            status.encode(into: &writer)
            status.standing?.encode(into: &writer)
        case .snapshotPiece(let chunk):
            writer.write(Kind.snapshotPiece.rawValue)
            writer.write(chunk.checksum)
            chunk.encode(into: &writer)
        case .clusterQuestion(let question):
            writer.write(Kind.clusterQuestion.rawValue)
            question.encode(into: &writer)
        case .clusterAnswer(let id, let outcome):
            writer.write(Kind.clusterAnswer.rawValue)
            writer.write(id)
            outcome.encode(into: &writer)
        case .snapshotRefused(let index, let reason):
            writer.write(Kind.snapshotRefused.rawValue)
            writer.write(index.rawValue)
            writer.write(reason)
        case .reminder(let index, let term):
            writer.write(Kind.reminder.rawValue)
            writer.write(index.rawValue)
            writer.write(term.rawValue)
        case .memory(let bytes):
            writer.write(Kind.memory.rawValue)
            writer.write(bytes)
        case .disk(let bytes):
            writer.write(Kind.disk.rawValue)
            writer.write(bytes)
        case .clock(let clock):
            writer.write(Kind.clock.rawValue)
            clock.encode(into: &writer)
        case .strain(let strain):
            writer.write(Kind.strain.rawValue)
            strain.encode(into: &writer)
        case .obstacle(let obstacle):
            writer.write(Kind.obstacle.rawValue)
            writer.write(obstacle.rawValue)
        case .stateRequest(let index):
            writer.write(Kind.stateRequest.rawValue)
            writer.write(index.rawValue)
        case .linkTest(let message):
            writer.write(Kind.linkTest.rawValue)
            message.encode(into: &writer)
        case .snapshotProgress(let index, let nextOffset, let complete):
            writer.write(Kind.snapshotProgress.rawValue)
            writer.write(index.rawValue)
            writer.write(nextOffset)
            writer.write(complete)
        }
    }

    package static func isForward(_ bytes: some Collection<UInt8>) -> Bool { bytes.first == Kind.forward.rawValue }

    /// Calls `body` with each command of a `forward`, without copying them. Calls it for none if any command is malformed.
    static func commands(
        ofForward bytes: UnsafeRawBufferPointer, _ body: (UnsafeRawBufferPointer) -> Void
    ) throws(MalformedBytes) {
        for isCheck in [true, false] {
            var reader = ByteReader(bytes, from: 1)
            let count = try reader.readCount(of: "commands")
            for _ in 0..<count {
                let command = try reader.readPrefixed("command")
                if !isCheck { body(command) }
            }
            try reader.requireEnd("forwarded commands")
        }
    }

    static func encode(raft message: Message, into writer: inout ByteWriter) {
        writer.write(Kind.raft.rawValue)
        message.encode(into: &writer)
    }

    public init(decoding bytes: UnsafeRawBufferPointer) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        guard let kind = Kind(rawValue: try reader.readByte("peer message kind")) else {
            throw MalformedBytes("unknown peer message kind \(bytes[0])", at: 0)
        }
        switch kind {
        case .raft:
            self = .raft(try Message(decoding: UnsafeRawBufferPointer(rebasing: bytes[1...])))
            return
        case .forward:
            let count = try reader.readCount(of: "commands")
            var commands: [[UInt8]] = []
            commands.reserveCapacity(count)
            for _ in 0..<count { commands.append(try reader.readPrefixedArray("command")) }
            self = .forward(commands)
        case .refused:
            let count = try reader.readCount(of: "commands", minimumBytes: 16)
            var keys: [CommandKey] = []
            for _ in 0..<count {
                let session = SessionID(try reader.readUInt64("session"))
                keys.append(CommandKey(session: session, sequence: try reader.readUInt64("sequence number")))
            }
            self = .refused(keys)
        case .keepAlive:
            let count = try reader.readCount(of: "sessions", minimumBytes: 8)
            var sessions: [SessionID] = []
            for _ in 0..<count { sessions.append(SessionID(try reader.readUInt64("session"))) }
            self = .keepAlive(sessions)
        case .status, .statusWithStanding:
            var status = try PeerStatus(from: &reader)
            if kind == .statusWithStanding { status.standing = try PeerStanding(from: &reader) }
            self = .status(status)
        case .uncheckedPiece:
            self = .snapshotPiece(try SnapshotChunk(from: &reader))
        case .snapshotPiece:
            let checksum = try reader.readUInt32("checksum")
            let chunk = try SnapshotChunk(from: &reader)
            guard chunk.checksum == checksum else {
                throw MalformedBytes(
                    "a piece of the snapshot at log index \(chunk.index), offset \(chunk.offset): its checksum is wrong",
                    at: reader.offset)
            }
            self = .snapshotPiece(chunk)
        case .clusterQuestion: self = .clusterQuestion(try ClusterQuestion(from: &reader))
        case .clusterAnswer:
            let id = try reader.readUInt64("request id")
            self = .clusterAnswer(id: id, try ClusterOutcome(from: &reader))
        case .snapshotRefused:
            let index = LogIndex(try reader.readUInt64("snapshot index"))
            self = .snapshotRefused(index: index, reason: try reader.readString("reason"))
        case .reminder:
            let index = LogIndex(try reader.readUInt64("log index"))
            self = .reminder(index: index, term: Term(try reader.readUInt64("term")))
        case .memory: self = .memory(try reader.readUInt64("memory"))
        case .disk: self = .disk(try reader.readUInt64("disk"))
        case .strain: self = .strain(try PeerStrain(from: &reader))
        case .obstacle:
            guard let obstacle = ServingObstacle(rawValue: try reader.readByte("obstacle")) else {
                throw MalformedBytes("unknown obstacle", at: 1)
            }
            self = .obstacle(obstacle)
        case .stateRequest: self = .stateRequest(atLeast: LogIndex(try reader.readUInt64("snapshot index")))
        case .linkTest: self = .linkTest(try LinkTestMessage(from: &reader))
        case .clock: self = .clock(try PeerClock(from: &reader))
        case .snapshotProgress:
            let index = LogIndex(try reader.readUInt64("snapshot index"))
            let next = try reader.readUInt64("snapshot offset")
            self = .snapshotProgress(index: index, nextOffset: next, complete: try reader.readBool("complete"))
        }
        try reader.requireEnd("peer message")
    }
}

/// A piece of a snapshot file for a server that is too far behind the log.
public struct SnapshotChunk: Sendable, Equatable {
    public var index: LogIndex
    public var term: Term
    public var offset: UInt64
    /// The length of the whole file.
    public var total: UInt64
    public var bytes: [UInt8]

    public init(index: LogIndex, term: Term, offset: UInt64, total: UInt64, bytes: [UInt8]) {
        self.index = index
        self.term = term
        self.offset = offset
        self.total = total
        self.bytes = bytes
    }

    func encode(into writer: inout ByteWriter) {
        for number in [index.rawValue, term.rawValue, offset, total] { writer.write(number) }
        writer.writePrefixed(bytes)
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        index = LogIndex(try reader.readUInt64("snapshot index"))
        term = Term(try reader.readUInt64("snapshot term"))
        offset = try reader.readUInt64("snapshot offset")
        total = try reader.readUInt64("snapshot length")
        bytes = try reader.readPrefixedArray("snapshot chunk")
        guard offset <= total, UInt64(bytes.count) <= total - offset else {
            throw MalformedBytes(
                "a piece of \(bytes.count) bytes at offset \(offset) of a snapshot of \(total)", at: reader.offset)
        }
    }

    /// The CRC-32C of the four numbers, little-endian, and the bytes. So it also protects the piece's place in the file.
    var checksum: UInt32 {
        var writer = ByteWriter()
        for number in [index.rawValue, term.rawValue, offset, total] { writer.write(number) }
        return crc32c(bytes, continuing: crc32c(writer.bytes))
    }
}

/// The status that servers send to each other a few times a second. With it, each can show the whole cluster, measure round trips, and detect a
/// replica that has diverged.
public struct PeerStatus: Sendable, Equatable {
    public var role: Role
    public var term: Term
    public var commit: LogIndex
    public var applied: LogIndex
    /// The last index of the log on the sender's disk. Before feature level 6, of the log in its memory.
    public var last: LogIndex
    /// The index and the state's digest at the last checkpoint: see `DigestHistory`.
    public var checkpoint: LogIndex
    public var digest: UInt64
    /// The sender's clock, the receiver's clock from its last status, and the nanoseconds since that arrived, so that it can measure the round trip.
    public var sentAt: UInt64
    public var echo: UInt64
    public var echoHeld: UInt64
    public var version: String
    public var standing: PeerStanding?
}

extension PeerStatus {
    private static let roles: [Role] = [.follower, .preCandidate, .candidate, .leader]

    func encode(into writer: inout ByteWriter) {
        writer.write(UInt8(PeerStatus.roles.firstIndex(of: role) ?? 0))
        for number in [
            term.rawValue, commit.rawValue, applied.rawValue, last.rawValue, checkpoint.rawValue, digest, sentAt, echo,
            echoHeld,
        ] {
            writer.write(number)
        }
        writer.write(version)
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        let code = Int(try reader.readByte("role"))
        guard PeerStatus.roles.indices.contains(code) else {
            throw MalformedBytes("role \(code)", at: reader.offset - 1)
        }
        role = PeerStatus.roles[code]
        term = Term(try reader.readUInt64("term"))
        commit = LogIndex(try reader.readUInt64("commit index"))
        applied = LogIndex(try reader.readUInt64("applied index"))
        last = LogIndex(try reader.readUInt64("last index"))
        checkpoint = LogIndex(try reader.readUInt64("checkpoint"))
        digest = try reader.readUInt64("digest")
        sentAt = try reader.readUInt64("clock")
        echo = try reader.readUInt64("clock")
        echoHeld = try reader.readUInt64("clock")
        version = try reader.readString("version")
    }
}
