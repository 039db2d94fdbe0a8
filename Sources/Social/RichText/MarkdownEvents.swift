import CMD4C

/// One step of md4c's walk through a CommonMark document.
enum MarkdownEvent {
    /// A block or span begins. The kind is nil if it needs no span, as a paragraph does.
    case enter(FormattedText.Kind?, target: String)
    case leave
    /// Text, by its offsets in the source. All bytes between two such ranges are markup or white space.
    /// An entity comes with its characters.
    case text(Range<Int>, decoded: String? = nil)
    /// The last sign of a list item that has no content.
    case emptyItem(Range<Int>)
    /// The next line of a code block begins with this many spaces.
    case indentation(Int)

    /// Parses without HTML and indented code, and with `~~struck~~` text.
    static func all(in source: [UInt8]) -> [MarkdownEvent] {
        let masked = MarkdownMask(source).bytes
        return masked.withUnsafeBytes { bytes in
            guard let start = bytes.baseAddress, !bytes.isEmpty else { return [] }
            let collector = Collector(source: source, masked: masked, at: start)
            var parser = MD_PARSER()
            parser.flags = UInt32(
                MD_FLAG_NOHTMLBLOCKS | MD_FLAG_NOHTMLSPANS | MD_FLAG_NOINDENTEDCODEBLOCKS | MD_FLAG_STRIKETHROUGH)
            parser.enter_block = { type, detail, context in Collector.of(context).enter(block: type, detail) }
            parser.enter_span = { type, detail, context in Collector.of(context).enter(span: type, detail) }
            parser.leave_block = { type, _, context in Collector.of(context).leave(block: type) }
            parser.leave_span = { type, _, context in Collector.of(context).leave(span: type) }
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
    private let source: [UInt8]
    private let masked: [UInt8]
    /// The address of the bytes that md4c reads.
    private let base: UnsafeRawPointer
    private(set) var events: [MarkdownEvent] = []
    /// The end of the last text or empty item.
    private var end = 0
    /// The index of the last text in `events`.
    private var lastText = -1
    /// The indices of the open lists in `events`.
    private var lists: [Int] = []
    /// The open links: their indices in `events`, and the lengths of their addresses without backslashes.
    private var links: [(event: Int, length: Int)] = []

    init(source: [UInt8], masked: [UInt8], at base: UnsafeRawPointer) {
        self.source = source
        self.masked = masked
        self.base = base
    }

    static func of(_ context: UnsafeMutableRawPointer?) -> Collector {
        guard let context else { preconditionFailure("md4c passes its context to every callback") }
        return Unmanaged<Collector>.fromOpaque(context).takeUnretainedValue()
    }

    func add(_ event: MarkdownEvent) -> Int32 {
        events.append(event)
        return 0
    }

    func enter(block type: MD_BLOCKTYPE, _ detail: UnsafeMutableRawPointer?) -> Int32 {
        if type == MD_BLOCK_UL || type == MD_BLOCK_OL { lists.append(events.count) }
        return switch type {
        case MD_BLOCK_QUOTE: add(.enter(.quotation, target: ""))
        case MD_BLOCK_UL: add(.enter(.list, target: ""))
        case MD_BLOCK_OL: add(.enter(.list, target: String(detail?.load(as: MD_BLOCK_OL_DETAIL.self).start ?? 1)))
        case MD_BLOCK_LI: add(.enter(.item, target: ""))
        case MD_BLOCK_H: add(.enter(.heading, target: ""))
        case MD_BLOCK_CODE: add(.enter(.preformatted, target: ""))
        default: add(.enter(nil, target: ""))
        }
    }

    func leave(block type: MD_BLOCKTYPE) -> Int32 {
        if case .enter(.item?, _)? = events.last { addEmptyItem() }
        // A list without any text, such as `2024.`, is shown as it was written.
        if type == MD_BLOCK_UL || type == MD_BLOCK_OL, let list = lists.popLast(), lists.isEmpty, lastText < list {
            events.removeSubrange((list + 1)...)
        }
        return add(.leave)
    }

    /// md4c does not say where an item is. An empty one is the next line that ends with a single bullet, or with the sign after a number.
    private func addEmptyItem() {
        func isInLine(_ byte: UInt8) -> Bool { byte != UInt8(ascii: "\n") && byte != UInt8(ascii: "\r") }
        var rest = end == 0 ? source[...] : source[end...].drop(while: isInLine)
        while !rest.isEmpty {
            let line = rest.prefix(while: isInLine)
            rest = rest.dropFirst(line.count + 1)
            guard let last = line.lastIndex(where: { $0 > 0x20 }), "-+*.)".utf8.contains(line[last]),
                line[..<last].last != line[last]
            else { continue }
            end = last + 1
            return events.append(.emptyItem(last..<end))
        }
    }

    func enter(span type: MD_SPANTYPE, _ detail: UnsafeMutableRawPointer?) -> Int32 {
        switch type {
        case MD_SPAN_EM: return add(.enter(.italic, target: ""))
        case MD_SPAN_STRONG: return add(.enter(.bold, target: ""))
        case MD_SPAN_DEL: return add(.enter(.struck, target: ""))
        case MD_SPAN_CODE: return add(.enter(.code, target: ""))
        case MD_SPAN_A:
            links.append((events.count, Int(detail?.load(as: MD_SPAN_A_DETAIL.self).href.size ?? 0)))
            return add(.enter(nil, target: ""))
        default: return add(.enter(nil, target: ""))
        }
    }

    /// md4c knows only the masked address of a link. The real one is in the source, next to the link's last text.
    func leave(span type: MD_SPANTYPE) -> Int32 {
        guard type == MD_SPAN_A, let link = links.popLast(), lastText > link.event else { return add(.leave) }
        let address = source[end...].first == UInt8(ascii: ">") ? takeAutolink() : addressAfterLabel(link.length)
        if FormattedText.isSafe(address) { events[link.event] = .enter(.link, target: address) }
        return add(.leave)
    }

    /// The address in `<https://a.example>` or `<ann@a.example>`, where a backslash is no escape.
    private func takeAutolink() -> String {
        let address = source[..<end].suffix(from: (source[..<end].lastIndex(of: UInt8(ascii: "<")) ?? -1) + 1)
        end += 1
        return (address.contains(UInt8(ascii: ":")) ? "" : "mailto:") + HTMLText.unescaped(address.string)
    }

    private func addressAfterLabel(_ length: Int) -> String {
        guard let label = masked[end...].firstIndex(of: UInt8(ascii: "]")) else { return "" }
        let start = MarkdownMask.startOfAddress(after: label, in: masked)
        var offset = start
        for _ in 0..<length where offset < masked.count {
            offset += UnescapedText.isEscape(at: offset, in: masked[...]) ? 2 : 1
        }
        end = offset
        return UnescapedText(source[start..<offset]).bytes[...].string
    }

    /// md4c takes line breaks and the indentation of code from constants, and all other text from the source.
    func add(_ type: MD_TEXTTYPE, _ text: UnsafePointer<CChar>?, _ size: Int) -> Int32 {
        guard let text, size > 0 else { return 0 }
        let offset = Int(bitPattern: text) - Int(bitPattern: base)
        if offset >= 0, offset + size <= source.count {
            (end, lastText) = (offset + size, events.count)
            let entity = type == MD_TEXT_ENTITY ? UnescapedText.entity(atStartOf: source[offset..<end]) : nil
            return add(.text(offset..<end, decoded: entity?.text))
        }
        return type == MD_TEXT_CODE && text.pointee == 0x20 ? add(.indentation(size)) : 0
    }
}
