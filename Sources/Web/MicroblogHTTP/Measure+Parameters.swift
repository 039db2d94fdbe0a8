import HTTPServer
import Microblog

extension Measure {
    /// Reads `rule_ids` and `days`, which pages and apps both send.
    package init(_ kind: Decision.Kind, text: String, _ parameters: Parameters) throws {
        let days = try parameters.number("days")
        self.init(kind, text: text, rules: try CitedRule.numbers(parameters.all("rule_ids")), days: days)
    }
}
