/// An option of a list in a form.
package struct Choice: Encodable, Sendable {
    package var value: String
    var label: String
    var isChosen = false

    package init(value: String, label: String, isChosen: Bool = false) {
        self.value = value
        self.label = label
        self.isChosen = isChosen
    }
}

/// A tab that links to one of several related pages.
package struct PageTab: Encodable, Sendable {
    var url: String
    var label: String
    var isCurrent: Bool
    /// The number of open items on the page, or nil if there are none.
    var count: String?
    /// The name of the group that begins with this tab.
    var group: String?

    package init(url: String, label: String, isCurrent: Bool, count: String? = nil, group: String? = nil) {
        self.url = url
        self.label = label
        self.isCurrent = isCurrent
        self.count = count
        self.group = group
    }
}
