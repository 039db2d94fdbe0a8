/// Compiled templates for HTML, in a subset of Mustache.
///
/// | tag | output |
/// | --- | --- |
/// | `{{name}}`, `{{name.part}}` | a field of the view, escaped |
/// | `{{{name}}}` | a field that is already HTML |
/// | `{{.}}` | the value of the innermost section |
/// | `{{#name}}…{{/name}}` | the content, once for each element of a list, and once for any other value except nil and false |
/// | `{{^name}}…{{/name}}` | the content, if the same section would have no output |
/// | `{{>name}}` | another template |
/// | `{{<name}}{{$block}}…{{/block}}{{/name}}` | another template, with new content for its `{{$block}}…{{/block}}` |
///
/// A name that is missing or nil in a section's value comes from the enclosing sections, and finally from the view.
package struct TemplateLibrary: Sendable {
    /// How deep sections, blocks and included templates may be nested.
    static let maximumDepth = 64

    private let templates: [String: [Instruction]]

    /// - Parameter sources: maps template names to Mustache source code.
    package init(_ sources: [String: String]) throws(TemplateError) {
        // The order decides which mistake is reported.
        let sources = sources.sorted { $0.key < $1.key }
        var trees: [String: [TemplatePart]] = [:]
        for (name, source) in sources { trees[name] = try TemplateParser.parse(source, of: name) }
        var templates: [String: [Instruction]] = [:]
        for (name, _) in sources { templates[name] = try TemplateInliner.instructions(of: name, in: trees) }
        self.templates = templates
    }

    /// Returns the template's output as UTF-8.
    /// - Parameter view: a struct of texts, numbers, truth values, optionals, arrays and further structs.
    package func render(_ view: some Encodable, with name: String) throws(TemplateError) -> [UInt8] {
        guard let instructions = templates[name] else { throw TemplateError(name, "it does not exist") }
        let value: ViewValue?
        do {
            value = try ViewEncoder.value(of: view)
        } catch {
            throw TemplateError(name, "its view cannot be read: \(error)")
        }
        var renderer = TemplateRenderer(view: value ?? .fields([]))
        renderer.run(instructions)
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
