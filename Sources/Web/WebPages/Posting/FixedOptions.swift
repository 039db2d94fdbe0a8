import HTMLTemplates

/// The options of a long `select` that is the same for everybody. Each page with a post form has two, so they are rendered once.
struct FixedOptions: Sendable {
    private var html: HTML = ""
    /// By value, the number of bytes before the end of the option's start tag.
    private var offsets: [String: Int] = [:]

    init(_ options: [(value: String, label: String)]) {
        for (value, label) in options {
            html += value == label ? "<option" : "<option value=\"\(value)\""
            offsets[value] = html.markup.utf8.count
            html += ">\(label)</option>"
        }
    }

    func contains(_ value: String) -> Bool { offsets[value] != nil }

    func html(choosing value: String) -> HTML {
        guard let offset = offsets[value] else { return html }
        var markup = html.markup
        markup.insert(contentsOf: " selected", at: markup.utf8.index(markup.startIndex, offsetBy: offset))
        return HTML(trusted: markup)
    }
}
