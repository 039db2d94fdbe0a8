import ByteCoding

private enum TransactionCode {
    static let guardAlways: UInt8 = 0
    static let guardTake: UInt8 = 1
    static let guardRead: UInt8 = 2
    static let guardHold: UInt8 = 3
    static let write: UInt8 = 1
    static let take: UInt8 = 2
    static let takeIfAny: UInt8 = 3
    static let read: UInt8 = 4
    static let absent: UInt8 = 5
    static let replace: UInt8 = 6
    static let writeHidden: UInt8 = 7
    /// These codes and the tags of values share one byte, so they must differ.
    static let formal: UInt8 = 10
    static let id: UInt8 = 11
    static let sum: UInt8 = 12
    /// This code and those of template fields share one byte, so they must differ.
    static let bind: UInt8 = 7
    static let anyType: UInt8 = 0xFF
}

extension Transaction {
    public func encode(into writer: inout ByteWriter) {
        timeout.encode(into: &writer)
        writer.writeVarint(UInt64(alternatives.count))
        for alternative in alternatives {
            alternative.guarded.encode(into: &writer)
            writer.writeVarint(UInt64(alternative.steps.count))
            for step in alternative.steps { step.encode(into: &writer) }
        }
    }

    /// - Parameter extended: whether to allow what feature level 8 added. If not, errors must be those of earlier releases: see `TransactionCheck`.
    /// - Throws: also for what `problem` finds.
    public init(from reader: inout ByteReader, extended: Bool) throws(MalformedBytes) {
        let start = reader.offset
        timeout = try Timeout(from: &reader)
        alternatives = []
        for _ in 0..<(try reader.readCount(of: "alternatives", minimumBytes: 2)) {
            let guarded = try Guard(from: &reader, extended)
            var steps: [Step] = []
            for _ in 0..<(try reader.readCount(of: "steps", minimumBytes: 2)) {
                steps.append(try Step(from: &reader, extended))
            }
            alternatives.append(Alternative(guarded, steps))
            guard alternatives.count <= Limits.alternatives else { break }
        }
        if let problem = problem(steps: extended ? Limits.steps : Limits.fewSteps) {
            throw MalformedBytes(problem, at: start)
        }
    }
}

extension Transaction.Guard {
    fileprivate func encode(into writer: inout ByteWriter) {
        switch self {
        case .always: writer.write(TransactionCode.guardAlways)
        case .take(let space, let template): encode(TransactionCode.guardTake, space, template, into: &writer)
        case .read(let space, let template): encode(TransactionCode.guardRead, space, template, into: &writer)
        case .hold(let space, let template): encode(TransactionCode.guardHold, space, template, into: &writer)
        }
    }

    private func encode(
        _ code: UInt8, _ space: String, _ template: Transaction.TemplateExpression, into writer: inout ByteWriter
    ) {
        writer.write(code)
        writer.write(space)
        template.encode(into: &writer)
    }

    fileprivate init(from reader: inout ByteReader, _ extended: Bool) throws(MalformedBytes) {
        let start = reader.offset
        switch try reader.readByte("guard") {
        case TransactionCode.guardAlways: self = .always
        case TransactionCode.guardTake:
            self = .take(space: try reader.readString("space"), try Transaction.TemplateExpression(from: &reader))
        case TransactionCode.guardRead:
            self = .read(space: try reader.readString("space"), try Transaction.TemplateExpression(from: &reader))
        case TransactionCode.guardHold where extended:
            self = .hold(space: try reader.readString("space"), try Transaction.TemplateExpression(from: &reader))
        default: throw MalformedBytes("unknown kind of guard", at: start)
        }
    }
}

extension Transaction.Step {
    fileprivate func encode(into writer: inout ByteWriter) {
        func found(_ code: UInt8, _ space: String, _ template: Transaction.TemplateExpression) {
            writer.write(code)
            writer.write(space)
            template.encode(into: &writer)
        }
        switch self {
        case .write(let space, let tuple, let lease):
            writer.write(TransactionCode.write)
            writer.write(space)
            lease.encode(into: &writer)
            tuple.encode(into: &writer)
        case .writeHidden(let space, let tuple, let lease, let appearance):
            writer.write(TransactionCode.writeHidden)
            writer.write(space)
            lease.encode(into: &writer)
            appearance.encode(into: &writer)
            tuple.encode(into: &writer)
        case .take(let space, let template): found(TransactionCode.take, space, template)
        case .takeIfAny(let space, let template): found(TransactionCode.takeIfAny, space, template)
        case .read(let space, let template): found(TransactionCode.read, space, template)
        case .absent(let space, let template): found(TransactionCode.absent, space, template)
        case .replace(let step, let tuple):
            writer.write(TransactionCode.replace)
            writer.writeVarint(UInt64(max(0, step)))
            tuple.encode(into: &writer)
        }
    }

    fileprivate init(from reader: inout ByteReader, _ extended: Bool) throws(MalformedBytes) {
        let start = reader.offset
        let code = try reader.readByte("step")
        switch code {
        case TransactionCode.write:
            let space = try reader.readString("space")
            let lease = try Timeout(from: &reader)
            self = .write(space: space, try Transaction.TupleExpression(from: &reader, extended), lease: lease)
        case TransactionCode.writeHidden where extended:
            let space = try reader.readString("space")
            let lease = try Timeout(from: &reader)
            let appearance = try Transaction.Appearance(from: &reader)
            let tuple = try Transaction.TupleExpression(from: &reader, extended)
            self = .writeHidden(space: space, tuple, lease: lease, until: appearance)
        case TransactionCode.replace:
            let step = try Transaction.number(&reader, "step")
            self = .replace(step: step, try Transaction.TupleExpression(from: &reader, extended))
        case TransactionCode.take...TransactionCode.absent:
            let space = try reader.readString("space")
            let template = try Transaction.TemplateExpression(from: &reader)
            self =
                switch code {
                case TransactionCode.take: .take(space: space, template)
                case TransactionCode.takeIfAny: .takeIfAny(space: space, template)
                case TransactionCode.read: .read(space: space, template)
                default: .absent(space: space, template)
                }
        default: throw MalformedBytes("unknown kind of step", at: start)
        }
    }
}

extension Transaction.Appearance {
    /// The format is: 0 and a varint of milliseconds from now, or 1 and a varint of milliseconds since 1970.
    fileprivate func encode(into writer: inout ByteWriter) {
        switch self {
        case .after(let milliseconds):
            writer.write(false)
            writer.writeVarint(milliseconds)
        case .at(let milliseconds):
            writer.write(true)
            writer.writeVarint(milliseconds)
        }
    }

    fileprivate init(from reader: inout ByteReader) throws(MalformedBytes) {
        let isTime = try reader.readBool("appearance")
        let milliseconds = try reader.readVarint("appearance")
        self = isTime ? .at(milliseconds: milliseconds) : .after(milliseconds: milliseconds)
    }
}

extension Transaction {
    /// Reads the number of a step or a variable.
    fileprivate static func number(_ reader: inout ByteReader, _ what: String) throws(MalformedBytes) -> Int {
        let start = reader.offset
        guard let number = Int(exactly: try reader.readVarint(what)) else { throw MalformedBytes(what, at: start) }
        return number
    }
}

extension Transaction.Field {
    fileprivate func encode(into writer: inout ByteWriter) {
        switch self {
        case .value(let value): value.encode(into: &writer)
        case .formal(let number):
            writer.write(TransactionCode.formal)
            writer.writeVarint(UInt64(max(0, number)))
        case .id(let step):
            writer.write(TransactionCode.id)
            writer.writeVarint(UInt64(max(0, step)))
        case .sum(let number, let more):
            writer.write(TransactionCode.sum)
            writer.writeVarint(UInt64(max(0, number)))
            writer.write(UInt64(bitPattern: more))
        }
    }

    fileprivate init(from reader: inout ByteReader, _ extended: Bool = false) throws(MalformedBytes) {
        var peek = reader
        switch try peek.readByte("field") {
        case TransactionCode.formal:
            reader = peek
            self = .formal(try Transaction.number(&reader, "formal"))
        case TransactionCode.id:
            reader = peek
            self = .id(ofStep: try Transaction.number(&reader, "step"))
        case TransactionCode.sum where extended:
            reader = peek
            let number = try Transaction.number(&reader, "formal")
            self = .sum(number, Int64(bitPattern: try reader.readUInt64("summand")))
        default: self = .value(try Value(from: &reader))
        }
    }
}

extension Transaction.TupleExpression {
    fileprivate func encode(into writer: inout ByteWriter) {
        writer.writeVarint(UInt64(fields.count))
        for field in fields { field.encode(into: &writer) }
    }

    fileprivate init(from reader: inout ByteReader, _ extended: Bool) throws(MalformedBytes) {
        let count = try reader.readCount(of: "fields")
        fields = []
        fields.reserveCapacity(min(count, Limits.fieldsPerTuple))
        for _ in 0..<min(count, Limits.fieldsPerTuple + 1) {
            fields.append(try Transaction.Field(from: &reader, extended))
        }
    }
}

extension Transaction.TemplateExpression {
    fileprivate func encode(into writer: inout ByteWriter) {
        writer.writeVarint(UInt64(fields.count))
        for field in fields {
            switch field {
            case .plain(let field): field.encode(into: &writer)
            case .known(let field):
                writer.write(FieldTag.literal)
                field.encode(into: &writer)
            case .bind(let number, let type):
                writer.write(TransactionCode.bind)
                writer.writeVarint(UInt64(max(0, number)))
                writer.write(type?.rawValue ?? TransactionCode.anyType)
            }
        }
    }

    fileprivate init(from reader: inout ByteReader) throws(MalformedBytes) {
        let count = try reader.readCount(of: "template fields")
        fields = []
        fields.reserveCapacity(min(count, Limits.fieldsPerTuple))
        for _ in 0..<min(count, Limits.fieldsPerTuple + 1) {
            fields.append(try Transaction.TemplateField(from: &reader))
        }
    }
}

extension Transaction.TemplateField {
    fileprivate init(from reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        var peek = reader
        let code = try peek.readByte("template field")
        if code == TransactionCode.bind {
            reader = peek
            let number = try Transaction.number(&reader, "formal")
            let type = try reader.readByte("type")
            guard type == TransactionCode.anyType || ValueType(rawValue: type) != nil else {
                throw MalformedBytes("unknown type", at: start)
            }
            self = .bind(number, ValueType(rawValue: type))
            return
        }
        if code == FieldTag.literal, let tag = try? peek.readByte("field"),
            tag == TransactionCode.formal || tag == TransactionCode.id
        {
            _ = try reader.readByte()
            self = .known(try Transaction.Field(from: &reader))
            return
        }
        self = .plain(try TupleSpace.TemplateField(from: &reader))
    }
}
