import HTTPServer
import Microblog

extension Measure {
    /// Reads `rule_ids` and `days`, which pages and apps both send.
    package init(_ kind: Decision.Kind, text: String, _ parameters: Parameters) throws {
        // A text that is no number becomes 0, which the service refuses.
        let days = parameters["days"].flatMap { $0.isEmpty ? nil : Int($0) ?? 0 }
        self.init(kind, text: text, rules: try CitedRule.numbers(parameters.all("rule_ids")), days: days)
    }
}
