import HTMLTemplates
import Microblog
import MicroblogHTTP
import TupleSpace

/// A form as it was sent. If it is refused, the next page shows it with everything that its sender typed, except passwords. This works on the finished
/// page, so that it holds for every form.
struct SentForm: Encodable, Sendable {
    /// The path to which the form was sent.
    var action: String
    var values: [(name: String, value: String)]

    init(_ form: Parameters, to action: String) {
        self.action = action
        values = form.values
    }

    /// Templates cannot read the form, because it may contain passwords.
    func encode(to encoder: any Encoder) {}

    private subscript(name: String) -> String? { values.last { $0.name == name }?.value }

    /// Fills the same form on a page. Pages without this form stay as they are.
    func fill(_ html: String) -> String {
        // Texts and attributes are escaped, so that this sign always begins a tag.
        var tags = html.split(separator: "<", omittingEmptySubsequences: false).map(String.init)
        guard let form = form(in: tags) else { return html }
        // The form, or a part of it, may be folded.
        var folds: [Int] = []
        for index in 0..<form.lowerBound {
            if tags[index].hasPrefix("details") { folds.append(index) }
            if tags[index].hasPrefix("/details") { _ = folds.popLast() }
        }
        folds += form.filter { tags[$0].hasPrefix("details") }
        for index in folds { tags[index] = Self.set("open", true, in: tags[index]) }
        var list = ""
        for index in form {
            if tags[index].hasPrefix("select ") { list = Self.attribute("name", of: tags[index]) ?? "" }
            tags[index] = filled(tags[index], in: list)
        }
        return tags.joined(separator: "<")
    }

    /// Several forms of a page may be sent to the same path. Their hidden fields tell them apart.
    private func form(in tags: [String]) -> Range<Int>? {
        let target: HTML = "action=\"\(action)\""
        var (forms, begin): ([Range<Int>], Int?) = ([], nil)
        for (index, tag) in tags.enumerated() {
            if tag.hasPrefix("form") { begin = index }
            if tag.hasPrefix("/form>"), let begin { forms.append(begin..<index) }
        }
        func differences(_ form: Range<Int>) -> Int {
            tags[form].count { tag in
                guard Self.attribute("type", of: tag) == "hidden", let name = Self.attribute("name", of: tag),
                    name != "token"
                else { return false }
                return !has(name, Self.attribute("value", of: tag))
            }
        }
        // A page may also have a search form with the same address.
        let sent = forms.filter { form in
            !tags[form.lowerBound].contains("method=\"get\"") && tags[form].contains { $0.contains(target.markup) }
        }
        return sent.min { differences($0) < differences($1) }
    }

    private func filled(_ tag: String, in list: String) -> String {
        let name = Self.attribute("name", of: tag) ?? ""
        switch tag.prefix(while: \.isLetter) {
        case "input":
            switch Self.attribute("type", of: tag) ?? "text" {
            case "checkbox", "radio":
                return Self.set("checked", has(name, Self.attribute("value", of: tag)), in: tag)
            case "hidden" where name != "back", "password", "file": return tag
            default:
                guard let value = self[name] else { return tag }
                let attribute: HTML = " value=\"\(value)\""
                return tag.contains(" value=\"")
                    ? tag.replacing(#/ value="[^"]*"/#, with: attribute.markup)
                    : "input\(attribute.markup)\(tag.dropFirst("input".count))"
            }
        case "textarea":
            guard let value = self[name], let end = tag.firstIndex(of: ">") else { return tag }
            return "\(tag[...end])\n\(HTML(text: PostRules.plain(message: value)).markup)"
        case "option" where self[list] != nil:
            return Self.set("selected", has(list, Self.attribute("value", of: tag)), in: tag)
        default: return tag
        }
    }

    /// - Parameter value: as it is in the page.
    private func has(_ name: String, _ value: String?) -> Bool {
        values.contains { $0.name == name && HTML(text: $0.value).markup == value ?? "" }
    }

    private static func attribute(_ name: String, of tag: String) -> String? {
        tag.firstRange(of: " \(name)=\"").map { String(tag[$0.upperBound...].prefix { $0 != "\"" }) }
    }

    private static func set(_ attribute: String, _ isSet: Bool, in tag: String) -> String {
        let end = tag.firstIndex(of: ">") ?? tag.endIndex
        let bare = tag[..<end].replacing(" \(attribute)", with: "")
        return "\(bare)\(isSet ? " \(attribute)" : "")\(tag[end...])"
    }
}

extension BlogClock {
    /// Whether a record was made a moment ago. Without JavaScript, a double click sends a form twice, and must not make two records.
    func isJustMade(_ id: TupleID) -> Bool { now < time(of: id) + .seconds(10) }
}
