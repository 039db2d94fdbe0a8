import MicroblogHTTP
import HTMLTemplates

/// A view for the template library. Its fields are reflected only once. The library itself reflects all fields of a view and its parents for each
/// name in a template, which took 95 % of the time for a page.
struct TemplateContext: MustacheParent {
    private var fields: [String: Any] = [:]

    init(_ view: Any) {
        for (name, value) in Mirror(reflecting: view).children {
            if let name { fields[name] = Self.value(value) }
        }
    }

    func child(named name: String) -> Any? { fields[name] }

    /// Returns nil for an optional without a value.
    private static func value(_ any: Any) -> Any? {
        // The library escapes HTML, but it keeps control characters, which any name may contain.
        if let text = any as? String { return MessageHTML.withoutControls(text) }
        if any is Bool { return any }
        let mirror = Mirror(reflecting: any)
        switch mirror.displayStyle {
        case .optional: return mirror.children.first.flatMap { value($0.value) }
        case .collection: return mirror.children.compactMap { value($0.value) }
        case .struct where !mirror.children.isEmpty: return TemplateContext(any)
        default: return any
        }
    }
}
