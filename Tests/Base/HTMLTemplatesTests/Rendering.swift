import HTMLTemplates

/// Renders a template that may include the `others`.
func render(_ source: String, _ view: some Encodable, others: [String: String] = [:]) throws(TemplateError) -> String {
    let library = try TemplateLibrary(others.merging(["page": source]) { _, page in page })
    return String(decoding: try library.render(view, with: "page"), as: UTF8.self)
}
