import ByteCoding

/// The first byte of an encoded query.
enum QueryCode {
    static let read: UInt8 = 1
    static let readAll: UInt8 = 2
    static let count: UInt8 = 3
    static let spaces: UInt8 = 4
    static let policy: UInt8 = 5
    static let tokens: UInt8 = 6
    static let memory: UInt8 = 8
    static let held: UInt8 = 7
    static let hidden: UInt8 = 9
    static let counts: UInt8 = 10
    static let locate: UInt8 = 11
    static let nextToAppear: UInt8 = 12
    static let heldBySessions: UInt8 = 13
    static let disk: UInt8 = 14
    static let job: UInt8 = 15
}

extension Query {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .read(let space, let template):
            writer.write(QueryCode.read)
            writer.write(space)
            template.encode(into: &writer)
        case .readAll(let space, let template, let page):
            writer.write(QueryCode.readAll)
            writer.write(space)
            page.encode(into: &writer)
            template.encode(into: &writer)
        case .count(let space, let template):
            writer.write(QueryCode.count)
            writer.write(space)
            template.encode(into: &writer)
        case .spaces(let after, let limit):
            writer.write(QueryCode.spaces)
            writer.write(after ?? "")
            writer.writeVarint(UInt64(max(0, limit)))
        case .policy(let space):
            writer.write(QueryCode.policy)
            writer.write(space)
        case .tokens(let after, let limit):
            writer.write(QueryCode.tokens)
            writer.write(after?.text ?? "")
            writer.writeVarint(UInt64(max(0, limit)))
        case .memory(let users), .disk(let users):
            writer.write(self == .memory(of: users) ? QueryCode.memory : QueryCode.disk)
            writer.writeVarint(UInt64(users.count))
            for user in users { writer.write(user) }
        case .held(let space, let id):
            writer.write(QueryCode.held)
            writer.write(space)
            writer.write(id.rawValue)
        case .hidden(let space, let after, let limit):
            writer.write(QueryCode.hidden)
            writer.write(space)
            writer.write(after?.rawValue ?? 0)
            writer.writeVarint(UInt64(max(0, limit)))
        case .job(let request):
            writer.write(QueryCode.job)
            request.encode(into: &writer)
        case .counts(let space):
            writer.write(QueryCode.counts)
            writer.write(space)
        case .locate(let space, let id):
            writer.write(QueryCode.locate)
            writer.write(space)
            writer.write(id.rawValue)
        case .nextToAppear(let space, let limit):
            writer.write(QueryCode.nextToAppear)
            writer.write(space)
            writer.writeVarint(UInt64(max(0, limit)))
        case .heldBySessions(let space, let limit):
            writer.write(QueryCode.heldBySessions)
            writer.write(space)
            writer.writeVarint(UInt64(max(0, limit)))
        }
    }

    public init(from reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        switch try reader.readByte("query") {
        case QueryCode.read:
            self = .read(space: try reader.readString("space"), template: try Template(from: &reader))
        case QueryCode.readAll:
            let space = try reader.readString("space")
            let page = try Page(from: &reader)
            self = .readAll(space: space, template: try Template(from: &reader), page: page)
        case QueryCode.count:
            self = .count(space: try reader.readString("space"), template: try Template(from: &reader))
        case QueryCode.spaces:
            let after = try reader.readString("space")
            self = .spaces(after: after.isEmpty ? nil : after, limit: try Self.limit(&reader))
        case QueryCode.policy: self = .policy(space: try reader.readString("space"))
        case QueryCode.tokens:
            let after = try reader.readString("digest of a token")
            let digest = TokenDigest(after)
            guard after.isEmpty || digest != nil else { throw MalformedBytes("digest of a token", at: start) }
            self = .tokens(after: digest, limit: try Self.limit(&reader))
        case let code where code == QueryCode.memory || code == QueryCode.disk:
            var users: [String] = []
            for _ in 0..<(try reader.readCount(of: "users")) { users.append(try reader.readString("user")) }
            self = code == QueryCode.memory ? .memory(of: users) : .disk(of: users)
        case QueryCode.held:
            let space = try reader.readString("space")
            self = .held(space: space, before: TupleID(try reader.readUInt64("tuple id")))
        case QueryCode.hidden:
            let space = try reader.readString("space")
            let after = try reader.readUInt64("tuple id")
            self = .hidden(space: space, after: after == 0 ? nil : TupleID(after), limit: try Self.limit(&reader))
        case QueryCode.job: self = .job(try JobRequest(from: &reader, asQuery: true))
        case QueryCode.counts: self = .counts(space: try reader.readString("space"))
        case QueryCode.locate:
            self = .locate(space: try reader.readString("space"), id: TupleID(try reader.readUInt64("tuple id")))
        case QueryCode.nextToAppear:
            self = .nextToAppear(space: try reader.readString("space"), limit: try Self.limit(&reader))
        case QueryCode.heldBySessions:
            self = .heldBySessions(space: try reader.readString("space"), limit: try Self.limit(&reader))
        default: throw MalformedBytes("unknown query", at: start)
        }
    }
}

extension Query {
    private static func limit(_ reader: inout ByteReader) throws(MalformedBytes) -> Int {
        let start = reader.offset
        let limit = try reader.readVarint("page limit")
        guard limit <= UInt64(Int32.max) else { throw MalformedBytes("page", at: start) }
        return Int(limit)
    }
}

extension Page {
    private static let newestFlag: UInt8 = 1
    private static let afterFlag: UInt8 = 2
    private static let beforeFlag: UInt8 = 4

    /// The format is: limit varint, flags u8, then the cursors that the flags name, u64 each.
    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(UInt64(max(0, limit)))
        var flags: UInt8 = 0
        if order == .newest { flags |= Self.newestFlag }
        if after != nil { flags |= Self.afterFlag }
        if before != nil { flags |= Self.beforeFlag }
        writer.write(flags)
        if let after { writer.write(after.rawValue) }
        if let before { writer.write(before.rawValue) }
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let limit = try reader.readVarint("page limit")
        let flags = try reader.readByte("page flags")
        guard limit <= UInt64(Int32.max), flags < 8 else { throw MalformedBytes("page", at: start) }
        self.init(
            limit: Int(limit), order: flags & Self.newestFlag != 0 ? .newest : .oldest,
            after: flags & Self.afterFlag != 0 ? TupleID(try reader.readUInt64("cursor")) : nil,
            before: flags & Self.beforeFlag != 0 ? TupleID(try reader.readUInt64("cursor")) : nil)
    }
}
