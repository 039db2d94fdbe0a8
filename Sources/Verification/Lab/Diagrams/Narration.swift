/// A scenario as text for a terminal with a hundred columns: the steps, the diagrams, the result and the reasons.
package struct Narration {
    static let width = 100
    static let allIsWell = "Nothing lost, nothing twice, all copies equal, everybody answered."
    package let text: String

    package init(_ outcome: Scenario.Outcome) {
        let scenario = outcome.scenario
        var lines = ["\(scenario.name): \(scenario.summary)", ""] + Narration.wrap(scenario.setting)
        for story in outcome.stories { lines += [""] + Narration.tell(story) }
        lines += ["", "Why"] + Narration.wrap(scenario.why)
        text = lines.joined(separator: "\n")
    }

    static func tell(_ story: Story) -> [String] {
        var lines = [story.design, String(repeating: "═", count: story.design.count), ""]
        for (number, step) in zip(1..., story.steps) {
            let mark = (step.isTrouble ? "!" : " ") + right("\(number)", 3) + "  "
            lines += wrap(step.sentence, first: mark, then: "      ")
        }
        lines += [""] + TextDiagram(story).lines + ["", "At the end"]
        for line in story.ending { lines += wrap(line, first: "      ", then: "      ") }
        for problem in story.problems { lines += wrap(problem.sentence, first: "!     ", then: "      ") }
        if story.problems.isEmpty {
            lines += wrap(allIsWell, first: "      ", then: "      ")
        }
        return lines
    }

    /// Breaks text at spaces, so that no line is longer than the terminal.
    static func wrap(_ text: String, first: String = "", then rest: String = "", width: Int = width) -> [String] {
        var lines: [String] = []
        var line = first
        var isEmpty = true
        for word in text.split(separator: " ") {
            if !isEmpty, line.count + 1 + word.count > width {
                lines.append(line)
                line = rest
                isEmpty = true
            }
            line += (isEmpty ? "" : " ") + word
            isEmpty = false
        }
        return lines + [line]
    }

    static func right(_ text: String, _ width: Int) -> String {
        String(repeating: " ", count: max(0, width - text.count)) + text
    }
}
