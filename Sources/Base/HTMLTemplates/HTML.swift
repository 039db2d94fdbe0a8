/// Markup that is safe to send: HTML, or XML such as SVG and feeds.
///
/// A literal is markup, and whatever it interpolates is escaped, unless that is `HTML` itself:
///
///     let name: HTML = "<bdi>\(account.name)</bdi>"
///     let link: HTML = "<a href=\"\(path)\">\(name)</a>"
///
/// So every tag and quotation mark comes from the program's source, or from a call of `init(trusted:)`. Escaping
/// protects the content of elements and of quoted attributes. It does not check a link's scheme, and is not enough
/// within a script or a style.
@usableFromInline package struct HTML: Equatable, Sendable {
    @usableFromInline var storage: String

    /// Escapes plain text.
    package init(text: String) { storage = HTMLEscaping.escaped(text) }

    /// Takes markup as it is. The caller must know that all foreign text in it is escaped.
    @inlinable package init(trusted markup: String) { storage = markup }

    /// The source text, for a response's body or a JSON string.
    @inlinable package var markup: String { storage }

    @inlinable package var isEmpty: Bool { storage.isEmpty }

    /// There is no `+`, because another overload would slow the type checking of all sums of strings. Interpolate.
    @inlinable package static func += (html: inout HTML, more: HTML) { html.storage += more.storage }

    package mutating func reserveCapacity(_ bytes: Int) { storage.reserveCapacity(bytes) }

    /// Compares bytes, which is many times faster than `String.replacing`.
    package func replacing(_ old: HTML, with new: HTML) -> HTML {
        guard let first = old.storage.utf8.first else { return self }
        var source = storage
        return source.withUTF8 { bytes in
            var (markup, copied, start) = ("", 0, 0)
            markup.reserveCapacity(bytes.count + new.storage.utf8.count)
            while let place = bytes[start...].firstIndex(of: first) {
                start = place + 1
                guard bytes[place...].starts(with: old.storage.utf8) else { continue }
                markup += String(decoding: bytes.extracting(copied..<place), as: UTF8.self)
                markup += new.storage
                copied = place + old.storage.utf8.count
                start = copied
            }
            markup += String(decoding: bytes.extracting(copied...), as: UTF8.self)
            return HTML(trusted: markup)
        }
    }
}

extension HTML: ExpressibleByStringInterpolation {
    @usableFromInline package struct StringInterpolation: StringInterpolationProtocol {
        @usableFromInline var markup = ""

        @usableFromInline package init(literalCapacity: Int, interpolationCount: Int) {
            // Most values are ids, paths and labels. A string that grows is copied.
            if literalCapacity > 0 { markup.reserveCapacity(literalCapacity + 48 * interpolationCount) }
        }

        @inlinable package mutating func appendLiteral(_ literal: String) { if !literal.isEmpty { markup += literal } }
        @inlinable package mutating func appendInterpolation(_ html: HTML) {
            if !html.isEmpty { markup += html.storage }
        }
        package mutating func appendInterpolation(_ number: Int) { markup += String(number) }
        package mutating func appendInterpolation(_ number: Double) { markup += String(number) }

        /// This overload is disfavoured so that nested literals are markup, too: `\(isLast ? "</ul>" : "")`.
        @_disfavoredOverload
        package mutating func appendInterpolation(_ text: String) { markup += HTMLEscaping.escaped(text) }

        @_disfavoredOverload
        package mutating func appendInterpolation(_ text: Substring) { appendInterpolation(String(text)) }
    }

    @inlinable package init(stringLiteral markup: String) { storage = markup }
    @inlinable package init(stringInterpolation: StringInterpolation) { storage = stringInterpolation.markup }
}

extension HTML: Encodable {
    @usableFromInline package func encode(to encoder: any Encoder) throws { try storage.encode(to: encoder) }
}

extension [HTML] {
    package func joined(separator: HTML = "") -> HTML {
        guard var html = first else { return "" }
        if count > 1 { html.reserveCapacity(reduce(0) { $0 + $1.storage.utf8.count + separator.storage.utf8.count }) }
        for part in dropFirst() {
            if !separator.isEmpty { html += separator }
            html += part
        }
        return html
    }
}

extension DefaultStringInterpolation {
    /// Warnings are errors, so this stops a literal that was meant as `HTML`, but which the compiler took for a `String`.
    @available(*, deprecated, message: "declare the literal as HTML, or interpolate 'markup'")
    package mutating func appendInterpolation(_ html: HTML) { appendLiteral(html.markup) }
}
