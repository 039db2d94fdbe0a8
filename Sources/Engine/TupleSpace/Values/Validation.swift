import ByteCoding

// Checks for values that were created in Swift. Decoding makes the same checks. Servers and clients call them before they propose an operation.

extension Value {
    /// - Throws: `invalid-tuple` if a double is not finite, a map's keys are not unique and ascending, or nesting is too deep.
    public func validate() throws(Failure) { try validate(depth: 0) }

    func validate(depth: Int) throws(Failure) {
        switch self {
        case .null, .bool, .int, .string, .bytes, .symbol: return
        case .double(let value):
            guard value.isFinite else { throw Failure(.invalidTuple, "A double must be finite.") }
        case .list(let values):
            try Self.requireDepth(depth)
            for value in values { try value.validate(depth: depth + 1) }
        case .map(let entries):
            try Self.requireDepth(depth)
            var previous: String?
            for entry in entries {
                if let previous, !previous.precedesInUTF8(entry.key) {
                    throw Failure(.invalidTuple, "The keys of a map must be unique and ascending as UTF-8.")
                }
                previous = entry.key
                try entry.value.validate(depth: depth + 1)
            }
        }
    }

    private static func requireDepth(_ depth: Int) throws(Failure) {
        guard depth < Limits.nestingDepth else {
            throw Failure(.invalidTuple, "Lists and maps are nested deeper than the limit of \(Limits.nestingDepth).")
        }
    }

    /// The size of the encoding in bytes, computed without encoding.
    package var encodedByteCount: Int {
        switch self {
        case .null, .bool: 1
        case .int(let value): 1 + varintByteCount(ZigZag.encode(value))
        case .double: 9
        case .string(let text), .symbol(let text): 1 + prefixedByteCount(text.utf8.count)
        case .bytes(let bytes): 1 + prefixedByteCount(bytes.count)
        case .list(let values):
            values.reduce(1 + varintByteCount(UInt64(values.count))) { $0 + $1.encodedByteCount }
        case .map(let entries):
            entries.reduce(1 + varintByteCount(UInt64(entries.count))) {
                $0 + prefixedByteCount($1.key.utf8.count) + $1.value.encodedByteCount
            }
        }
    }
}

private func varintByteCount(_ value: UInt64) -> Int { max(1, (64 - value.leadingZeroBitCount + 6) / 7) }
private func prefixedByteCount(_ count: Int) -> Int { varintByteCount(UInt64(count)) + count }

extension Tuple {
    /// - Throws: `invalid-tuple`, or `tuple-too-large` with the limit.
    public func validate() throws(Failure) {
        guard (1...Limits.fieldsPerTuple).contains(fields.count) else {
            throw Failure(
                .invalidTuple, "A tuple has 1 to \(Limits.fieldsPerTuple) fields, and this one has \(fields.count).")
        }
        for field in fields { try field.validate() }
        let size = 1 + fields.reduce(0) { $0 + $1.encodedByteCount }
        guard size <= Limits.tupleBytes else { throw .tupleTooLarge(size) }
    }
}

extension Template {
    /// - Throws: `invalid-template`, with the reason.
    public func validate() throws(Failure) {
        guard (1...Limits.fieldsPerTuple).contains(fields.count) else {
            throw Failure(
                .invalidTemplate,
                "A template has 1 to \(Limits.fieldsPerTuple) fields, and this one has \(fields.count).")
        }
        var size = 1
        for field in fields {
            do {
                size += try field.validatedByteCount()
            } catch {
                throw Failure(.invalidTemplate, error.message)
            }
        }
        guard size <= Limits.tupleBytes else {
            throw Failure(
                .invalidTemplate, "A template of \(size) bytes exceeds the limit of \(Limits.tupleBytes) bytes.")
        }
    }
}

extension TemplateField {
    fileprivate func validatedByteCount() throws(Failure) -> Int {
        switch self {
        case .any: return 1
        case .type: return 2
        case .literal(let value):
            try value.validate()
            return 1 + value.encodedByteCount
        case .range(let lower, let upper, _):
            guard lower.canBound(with: upper) else {
                throw Failure(.invalidTemplate, "The ends of a range must be two numbers or two strings.")
            }
            try lower.validate()
            try upper.validate()
            return 1 + lower.encodedByteCount + upper.encodedByteCount
        case .prefix(let text): return 1 + prefixedByteCount(text.utf8.count)
        case .regex(let pattern):
            if let problem = RegexDialect.problem(in: pattern) {
                throw Failure(
                    .invalidTemplate, "The regular expression \(pattern.prefix(64)) cannot be used: \(problem).")
            }
            return 1 + prefixedByteCount(pattern.utf8.count)
        }
    }
}

/// The rules for the names of spaces.
public enum SpaceName {
    /// - Throws: `invalid-space` if it is empty, too long or has control characters.
    public static func validate(_ name: String) throws(Failure) {
        var name = name
        let valid = name.withUTF8 { isValid(UnsafeRawBufferPointer($0)) }
        guard valid else { throw .invalidSpace }
    }

    /// Whether the bytes, which must be valid UTF-8, are a valid name.
    static func isValid(_ name: UnsafeRawBufferPointer) -> Bool {
        guard !name.isEmpty, name.count <= Limits.spaceNameBytes else { return false }
        var previous: UInt8 = 0
        for byte in name {
            if byte < 0x20 || byte == 0x7F { return false }
            // U+0080 to U+009F are C2 80 to C2 9F.
            if previous == 0xC2, byte < 0xA0 { return false }
            previous = byte
        }
        return true
    }
}

extension SpaceName {
    static func isValid(_ name: String) -> Bool {
        var name = name
        return name.withUTF8 { isValid(UnsafeRawBufferPointer($0)) }
    }
}

extension Timeout {
    func validate() throws(Failure) {
        if case .milliseconds(let ms) = self, ms > Limits.timeoutMilliseconds { throw .timeoutTooLong(ms) }
    }
}
