/// Compiled templates for HTML, in a subset of Mustache.
///
/// | tag | output |
/// | --- | --- |
/// | `{{name}}`, `{{name.part}}` | a field of the view, escaped |
/// | `{{{name}}}` | a field of the type `HTML`, as it is. A `String` is escaped here, too |
/// | `{{.}}` | the value of the innermost section |
/// | `{{#name}}…{{/name}}` | the content, once for each element of a list, and once for any other value except nil and false |
/// | `{{^name}}…{{/name}}` | the content, if the same section would have no output |
/// | `{{>name}}` | another template |
/// | `{{<name}}{{$block}}…{{/block}}{{/name}}` | another template, with new content for its `{{$block}}…{{/block}}` |
///
/// A name that is missing or nil in a section's value comes from the enclosing sections, and finally from the view.
/// Templates may be indented freely: `TemplateCondenser` joins their lines.
package struct TemplateLibrary: Sendable {
    /// How deep sections, blocks and included templates may be nested.
    static let maximumDepth = 64

    private let templates: [String: [Instruction]]

    /// - Parameters:
    ///   - sources: maps template names to Mustache source code.
    ///   - expand: changes each source after its lines are joined, for example to translate it.
    package init(_ sources: [String: String], expand: (String) -> String = { $0 }) throws(TemplateError) {
        do {
            templates = try Self.compile(sources.mapValues { expand(TemplateCondenser.condense($0)) })
        } catch {
            // Only the original sources can tell the line of a mistake. If they have none, `expand` made it.
            _ = try Self.compile(sources)
            throw error
        }
    }

    private static func compile(_ sources: [String: String]) throws(TemplateError) -> [String: [Instruction]] {
        // The order decides which mistake is reported.
        let sources = sources.sorted { $0.key < $1.key }
        var trees: [String: [TemplatePart]] = [:]
        for (name, source) in sources { trees[name] = try TemplateParser.parse(source, of: name) }
        var templates: [String: [Instruction]] = [:]
        for (name, _) in sources { templates[name] = try TemplateInliner.instructions(of: name, in: trees) }
        return templates
    }

    /// Returns the template's output as UTF-8.
    /// - Parameters:
    ///   - view: a struct of texts, `HTML`, numbers, truth values, optionals, arrays and further structs.
    ///   - onMismatch: gets the name in each raw tag whose value is a text, and in each escaping tag whose value is
    ///     `HTML`. Both values are escaped, so the page is safe, but readers may see its markup.
    package func render(
        _ view: some Encodable, with name: String, onMismatch: (String) -> Void = { _ in }
    ) throws(TemplateError) -> [UInt8] {
        guard let instructions = templates[name] else { throw TemplateError(name, "it does not exist") }
        let value: ViewValue?
        do {
            value = try ViewEncoder.value(of: view)
        } catch {
            throw TemplateError(name, "its view cannot be read: \(error)")
        }
        var renderer = TemplateRenderer()
        renderer.run(instructions, in: value ?? .fields([]))
        for path in renderer.mismatches { onMismatch(path.isEmpty ? "." : path.map(\.text).joined(separator: ".")) }
        return renderer.output
    }
}

/// A mistake in a template, or in its use.
package struct TemplateError: Error, CustomStringConvertible {
    package let description: String

    init(_ template: String, line: Int? = nil, _ problem: String) {
        description = "template \(template)\(line.map { ", line \($0)" } ?? ""): \(problem)"
    }
}
