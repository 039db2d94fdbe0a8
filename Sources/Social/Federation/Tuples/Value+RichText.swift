import RichText
import TupleSpace

/// The stored forms of spans, mentions and emoji: see docs/formats.
extension Value {
    /// Each span is `[kind, start, length]`, followed by its target if it has one.
    package static func spans(_ spans: [FormattedText.Span]) -> Value {
        .list(
            spans.map { span in
                let numbers = [span.kind.rawValue, span.range.lowerBound, span.range.count].map { Value.int(Int64($0)) }
                return .list(numbers + (span.target.isEmpty ? [] : [.string(span.target)]))
            })
    }

    package var spans: [FormattedText.Span] {
        elements.compactMap { span in
            let numbers = span.elements.compactMap { $0.id.flatMap { Int32(exactly: $0) }.map(Int.init) }
            guard numbers.count == 3, let kind = FormattedText.Kind(rawValue: numbers[0]) else { return nil }
            return .init(kind, numbers[1]..<numbers[1] + numbers[2], target: span.elements.last?.text ?? "")
        }
    }

    /// Nil for an empty list, which is left out of maps.
    package static func pairs(_ pairs: [(String, String)]) -> Value? {
        pairs.isEmpty ? nil : .list(pairs.map { .list([.string($0), .string($1)]) })
    }

    package var pairs: [(String, String)] {
        elements.map { $0.elements.compactMap(\.text) }.filter { $0.count == 2 }.map { ($0[0], $0[1]) }
    }
}
