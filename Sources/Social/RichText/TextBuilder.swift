/// Builds a `FormattedText` from left to right, and keeps it within the limits. No block is ever within an inline span.
struct TextBuilder {
    typealias Kind = FormattedText.Kind

    private(set) var bytes: [UInt8] = []
    private var spans: [FormattedText.Span] = []
    /// The open spans, as indices into `spans`.
    private var open: [Int] = []
    private var filter = ReadableText()

    func isOpen(_ kind: Kind) -> Bool { open.contains { spans[$0].kind == kind } }
    var innermostBlock: Kind? { open.last { spans[$0].kind.isBlock }.map { spans[$0].kind } }

    mutating func append(_ text: some StringProtocol) {
        let (before, isHidden) = (filter, isOpen(.fallback))
        // Hidden characters do not end a stack of accents.
        defer { if isHidden { filter = before } }
        for scalar in text.unicodeScalars where filter.admits(scalar) { bytes += scalar.utf8 }
    }

    /// Adds words that are one span.
    mutating func append(_ text: some StringProtocol, as kind: Kind, target: String = "") {
        let (start, before) = (bytes.count, filter)
        append(text)
        if kind == .fallback { filter = before }
        if spans.count < FormattedText.spanLimit { spans.append(.init(kind, start..<bytes.count, target: target)) }
    }

    /// - Returns: false if a limit is reached. Then do not call `end`.
    @discardableResult
    mutating func begin(_ kind: Kind, target: String = "") -> Bool {
        guard open.count < FormattedText.depthLimit, spans.count < FormattedText.spanLimit else { return false }
        let inline = kind.isBlock ? close(from: open.firstIndex { !spans[$0].kind.isBlock } ?? open.count) : []
        open.append(spans.count)
        spans.append(.init(kind, bytes.count..<bytes.count, target: target))
        for span in inline { begin(span.kind, target: span.target) }
        return true
    }

    /// Ends the innermost span of a kind. Inline spans within it continue after it, as in browsers.
    mutating func end(_ kind: Kind) {
        guard let offset = open.lastIndex(where: { spans[$0].kind == kind }) else { return }
        for span in close(from: offset).dropFirst() where !span.kind.isBlock { begin(span.kind, target: span.target) }
    }

    private mutating func close(from offset: Int) -> [FormattedText.Span] {
        defer { open.removeSubrange(offset...) }
        for index in open[offset...] { spans[index].range = spans[index].range.lowerBound..<bytes.count }
        return open[offset...].map { spans[$0] }
    }

    /// The words of the open span of a kind.
    func words(in kind: Kind) -> String? {
        open.last { spans[$0].kind == kind }.map {
            String(decoding: bytes[spans[$0].range.lowerBound...], as: UTF8.self)
        }
    }

    /// Removes the open inline span of a kind with its content, and with a sign right before it.
    mutating func discard(_ kind: Kind, after sign: Unicode.Scalar) {
        guard let offset = open.lastIndex(where: { spans[$0].kind == kind }) else { return }
        bytes.removeSubrange(spans[open[offset]].range.lowerBound...)
        spans.removeSubrange(open[offset]...)
        open.removeSubrange(offset...)
        guard bytes.last == UInt8(ascii: sign),
            spans.suffix(FormattedText.depthLimit).allSatisfy({ $0.range.upperBound < bytes.count })
        else { return }
        bytes.removeLast()
    }

    mutating func finish() -> FormattedText {
        _ = close(from: 0)
        while let last = bytes.last, last <= 0x20 { bytes.removeLast() }
        for index in spans.indices { spans[index].range = spans[index].range.clamped(to: 0..<bytes.count) }
        return FormattedText(String(decoding: bytes, as: UTF8.self), spans: spans.filter { !$0.range.isEmpty })
    }
}
