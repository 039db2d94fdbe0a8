/// An option of a list in a form.
struct Choice: Encodable, Sendable {
    var value: String
    var label: String
    var isChosen = false
}

/// A tab that links to one of several related pages.
struct PageTab: Encodable, Sendable {
    var url: String
    var label: String
    var isCurrent: Bool
    /// The number of open items on the page, or nil if there are none.
    var count: String?
    /// The name of the group that begins with this tab.
    var group: String?
}
