import CMD4C

/// One step of md4c's walk through a CommonMark document.
enum MarkdownEvent {
    /// A block or span begins. The kind is nil if it needs no span, as a paragraph does.
    case enter(FormattedText.Kind?, target: String)
    case leave
    /// Text, by its offsets in the source. All bytes between two such ranges are markup or white space.
    case text(Range<Int>)
    /// The next line of a code block begins with this many spaces.
    case indentation(Int)

    /// Parses without HTML and indented code, and with `~~struck~~` text.
    static func all(in source: [UInt8]) -> [MarkdownEvent] {
        source.withUnsafeBytes { bytes in
            guard let start = bytes.baseAddress, !bytes.isEmpty else { return [] }
            let collector = Collector(bytes)
            var parser = MD_PARSER()
            parser.flags = UInt32(
                MD_FLAG_NOHTMLBLOCKS | MD_FLAG_NOHTMLSPANS | MD_FLAG_NOINDENTEDCODEBLOCKS | MD_FLAG_STRIKETHROUGH)
            parser.enter_block = { type, detail, context in Collector.of(context).enter(block: type, detail) }
            parser.enter_span = { type, detail, context in Collector.of(context).enter(span: type, detail) }
            parser.leave_block = { _, _, context in Collector.of(context).add(.leave) }
            parser.leave_span = { _, _, context in Collector.of(context).add(.leave) }
            parser.text = { type, text, size, context in Collector.of(context).add(type, text, Int(size)) }
            let status = md_parse(
                start.assumingMemoryBound(to: CChar.self), MD_SIZE(bytes.count), &parser,
                Unmanaged.passUnretained(collector).toOpaque())
            // md4c fails only without memory. The source is then shown as it is.
            return status == 0 ? collector.events : [.text(0..<bytes.count)]
        }
    }
}

/// Receives md4c's callbacks. Each returns 0, which lets the parser continue.
private final class Collector {
    private let source: UnsafeRawBufferPointer
    private(set) var events: [MarkdownEvent] = []

    init(_ source: UnsafeRawBufferPointer) { self.source = source }

    static func of(_ context: UnsafeMutableRawPointer?) -> Collector {
        guard let context else { preconditionFailure("md4c passes its context to every callback") }
        return Unmanaged<Collector>.fromOpaque(context).takeUnretainedValue()
    }

    func add(_ event: MarkdownEvent) -> Int32 {
        events.append(event)
        return 0
    }

    func enter(block type: MD_BLOCKTYPE, _ detail: UnsafeMutableRawPointer?) -> Int32 {
        switch type {
        case MD_BLOCK_QUOTE: add(.enter(.quotation, target: ""))
        case MD_BLOCK_UL: add(.enter(.list, target: ""))
        case MD_BLOCK_OL: add(.enter(.list, target: String(detail?.load(as: MD_BLOCK_OL_DETAIL.self).start ?? 1)))
        case MD_BLOCK_LI: add(.enter(.item, target: ""))
        case MD_BLOCK_H: add(.enter(.heading, target: ""))
        case MD_BLOCK_CODE: add(.enter(.preformatted, target: ""))
        default: add(.enter(nil, target: ""))
        }
    }

    func enter(span type: MD_SPANTYPE, _ detail: UnsafeMutableRawPointer?) -> Int32 {
        switch type {
        case MD_SPAN_EM: return add(.enter(.italic, target: ""))
        case MD_SPAN_STRONG: return add(.enter(.bold, target: ""))
        case MD_SPAN_DEL: return add(.enter(.struck, target: ""))
        case MD_SPAN_CODE: return add(.enter(.code, target: ""))
        case MD_SPAN_A:
            let href = detail?.load(as: MD_SPAN_A_DETAIL.self).href
            let bytes = UnsafeRawBufferPointer(start: href?.text, count: Int(href?.size ?? 0))
            let address = String(decoding: bytes, as: UTF8.self)
            return add(FormattedText.isSafe(address) ? .enter(.link, target: address) : .enter(nil, target: ""))
        default: return add(.enter(nil, target: ""))
        }
    }

    /// md4c takes line breaks and the indentation of code from constants, and all other text from the source.
    func add(_ type: MD_TEXTTYPE, _ text: UnsafePointer<CChar>?, _ size: Int) -> Int32 {
        guard let text, size > 0 else { return 0 }
        let offset = Int(bitPattern: text) - Int(bitPattern: source.baseAddress)
        if offset >= 0, offset + size <= source.count { return add(.text(offset..<offset + size)) }
        return type == MD_TEXT_CODE && text.pointee == 0x20 ? add(.indentation(size)) : 0
    }
}
