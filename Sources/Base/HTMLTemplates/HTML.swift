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

    package func replacing(_ old: HTML, with new: HTML) -> HTML {
        HTML(trusted: storage.replacing(old.storage, with: new.storage))
    }
}

extension HTML: ExpressibleByStringInterpolation {
    @usableFromInline package struct StringInterpolation: StringInterpolationProtocol {
        @usableFromInline var markup = ""

        @usableFromInline package init(literalCapacity: Int, interpolationCount: Int) {
            markup.reserveCapacity(literalCapacity + 2 * interpolationCount)
        }

        @inlinable package mutating func appendLiteral(_ literal: String) { markup += literal }
        @inlinable package mutating func appendInterpolation(_ html: HTML) { markup += html.storage }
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
