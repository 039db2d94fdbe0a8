internal import CStarlingYAML

/// One step of libyaml's parser, copied out of its memory.
struct Event {
    enum Kind: Equatable {
        case streamStart, streamEnd, documentStart, documentEnd
        case sequenceStart, mappingStart, collectionEnd
        case scalar(YAMLScalar)
        case alias(String)
    }

    let kind: Kind
    /// Counted from 1.
    let line: Int
    var anchor: String?
    var tagBytes = 0
}

/// Owns a parser of libyaml and its input.
final class EventReader {
    /// The parser has pointers to itself and to the input, so neither may move.
    private let parser: UnsafeMutablePointer<yaml_parser_t>
    private let input: UnsafeMutableBufferPointer<UInt8>

    init(_ text: String) throws(YAMLError) {
        let bytes = Array(text.utf8)
        try Self.limitDirectives(in: bytes)
        input = .allocate(capacity: bytes.count)
        _ = input.initialize(fromContentsOf: bytes)
        parser = .allocate(capacity: 1)
        parser.initialize(to: yaml_parser_t())
        let isReady = yaml_parser_initialize(parser) == 1
        precondition(isReady, "libyaml has no memory")
        yaml_parser_set_input_string(parser, input.baseAddress, input.count)
    }

    deinit {
        yaml_parser_delete(parser)
        parser.deallocate()
        input.deallocate()
    }

    func next() throws(YAMLError) -> Event {
        var raw = yaml_event_t()
        guard yaml_parser_parse(parser, &raw) == 1 else { throw failure }
        defer { yaml_event_delete(&raw) }

        func event(
            _ kind: Event.Kind, anchor: UnsafeMutablePointer<UInt8>? = nil, tag: UnsafeMutablePointer<UInt8>? = nil
        ) -> Event {
            Event(
                kind: kind, line: raw.start_mark.line + 1, anchor: anchor.map { String(cString: $0) },
                tagBytes: tag.map { String(cString: $0).utf8.count } ?? 0)
        }

        switch raw.type {
        case YAML_STREAM_START_EVENT: return event(.streamStart)
        case YAML_DOCUMENT_START_EVENT: return event(.documentStart)
        case YAML_DOCUMENT_END_EVENT: return event(.documentEnd)
        case YAML_SEQUENCE_START_EVENT:
            return event(.sequenceStart, anchor: raw.data.sequence_start.anchor, tag: raw.data.sequence_start.tag)
        case YAML_MAPPING_START_EVENT:
            return event(.mappingStart, anchor: raw.data.mapping_start.anchor, tag: raw.data.mapping_start.tag)
        case YAML_SEQUENCE_END_EVENT, YAML_MAPPING_END_EVENT: return event(.collectionEnd)
        case YAML_ALIAS_EVENT: return event(.alias(String(cString: raw.data.alias.anchor)))
        case YAML_SCALAR_EVENT:
            let scalar = raw.data.scalar
            // An escape can put NUL into the value, so it is no C string.
            let text = String(decoding: UnsafeBufferPointer(start: scalar.value, count: scalar.length), as: UTF8.self)
            let isString = scalar.tag.map { String(cString: $0) } == YAML_STR_TAG
            let isPlain = scalar.style == YAML_PLAIN_SCALAR_STYLE && !isString
            return event(.scalar(YAMLScalar(text: text, isPlain: isPlain)), anchor: scalar.anchor, tag: scalar.tag)
        default: return event(.streamEnd)
        }
    }

    private var failure: YAMLError {
        let state = parser.pointee
        let context = state.context.map {
            YAMLError.Context(text: String(cString: $0), line: state.context_mark.line + 1)
        }
        // For a forbidden character, libyaml gives only an offset.
        let isUnmarked = state.error == YAML_READER_ERROR
        return YAMLError(
            .syntax(state.problem.map { String(cString: $0) } ?? "libyaml has no memory", context: context),
            line: isUnmarked ? Self.line(after: input.prefix(state.problem_offset)) : state.problem_mark.line + 1)
    }

    /// libyaml reads all directives before it returns an event, so they have to be counted beforehand.
    private static func limitDirectives(in bytes: [UInt8]) throws(YAMLError) {
        var count = 0
        for index in bytes.indices where bytes[index] == UInt8(ascii: "%") && bytes[index...].starts(with: "%TAG".utf8)
        {
            count += 1
            if count > YAMLLimits.tagDirectives {
                throw YAMLError(.tooManyDirectives, line: line(after: bytes[..<index]))
            }
        }
    }

    private static func line(after bytes: some Sequence<UInt8>) -> Int { bytes.count { $0 == UInt8(ascii: "\n") } + 1 }
}
