/// Radio buttons of a `FormPage` whose labels need several lines. The form cannot be sent until one is chosen.
package struct OptionCards: Encodable, Sendable {
    package struct Card: Encodable, Sendable {
        /// Nil if it cannot be chosen.
        var value: String?
        var title: String
        var lines: [String]
        package var quotation: String?
        package var isChosen = false
        package var variants: Variants?

        package init(value: String?, title: String, lines: [String]) {
            (self.value, self.title, self.lines) = (value, title, lines)
        }
    }

    /// Further options that belong to a card. The page hides them until the viewer opens their summary.
    package struct Variants: Encodable, Sendable {
        struct Option: Encodable, Sendable {
            var value: String
            var isChosen: Bool
        }

        var summary: String
        var options: [Option]
        var isOpen: Bool

        package init(summary: String, values: [String], chosen: String?) {
            self.summary = summary
            options = values.map { Option(value: $0, isChosen: $0 == chosen) }
            isOpen = options.contains { $0.isChosen }
        }
    }

    var name: String
    var legend: String
    var options: [Card]

    package init(name: String, legend: String, options: [Card]) {
        (self.name, self.legend, self.options) = (name, legend, options)
    }
}
