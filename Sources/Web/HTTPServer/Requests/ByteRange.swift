/// The part of a file that the header `Range` asks for (RFC 9110, 14.2).
package enum ByteRange: Equatable, Sendable {
    case whole
    case part(Range<Int>)
    /// The range begins after the end. The response is 416.
    case unsatisfiable

    /// A malformed header, or one with several ranges, asks for the whole file.
    package init(_ header: String?, length: Int) {
        let bounds = (header?.hasPrefix("bytes=") == true ? header ?? "" : "").dropFirst(6).split(
            separator: "-", omittingEmptySubsequences: false)
        self = .whole
        guard bounds.count == 2, bounds.allSatisfy({ $0.isEmpty || Int($0) != nil }) else { return }
        switch (Int(bounds[0]), Int(bounds[1])) {
        case (nil, let count?): self = count == 0 ? .unsatisfiable : .part(max(0, length - count)..<length)
        case (let first?, let last) where first <= last ?? .max:
            self = first >= length ? .unsatisfiable : .part(first..<min(last ?? .max, length - 1) + 1)
        default: break
        }
    }
}
