/// Both stories of an outcome in one SVG picture, with one sequence diagram below the other. Problems have a mark, bold text and a thick
/// line, so that they do not depend on colours.
package struct VectorDiagram {
    package let text: String

    private static let row = 30

    package init(_ outcome: Scenario.Outcome) {
        let title = "\(outcome.scenario.name): \(outcome.scenario.summary)"
        var canvas = Canvas()
        canvas.y = 36
        canvas.write(title, x: 24, style: "title")
        for story in outcome.stories {
            canvas.y += 44
            canvas.write(story.design, x: 24, style: "design")
            canvas.y += 30
            VectorDiagram.draw(story, on: &canvas)
            canvas.y += 34
            VectorDiagram.tellEnding(story, on: &canvas)
        }
        text = canvas.picture(title: title)
    }

    private static func draw(_ story: Story, on canvas: inout Canvas) {
        let lanes = Lanes(count: story.places.count)
        for (number, place) in story.places.enumerated() {
            canvas.box(place, x: lanes[number], style: "strong", boxStyle: "box")
        }
        var lifelines = story.places.map { _ in (since: canvas.y, isUp: true) }
        func end(_ place: Int, isUp: Bool) {
            let line = lifelines[place]
            canvas.lifeline(x: lanes[place], from: line.since, to: canvas.y, isUp: line.isUp)
            lifelines[place] = (canvas.y, isUp)
        }
        canvas.y += 12
        for (number, step) in zip(1..., story.steps) {
            canvas.y += row
            switch step.shape {
            case .stop(let place): end(place, isUp: false)
            case .start(let place): end(place, isUp: true)
            default: break
            }
            if step.isTrouble { canvas.write("!", x: 24, y: canvas.y + 5, style: "wrong") }
            canvas.write("\(number)", x: 52, y: canvas.y + 5, style: "number", anchor: "end")
            draw(step, lanes, on: &canvas)
        }
        canvas.y += row / 2
        for place in lifelines.indices { end(place, isUp: true) }
    }

    private static func draw(_ step: Step, _ lanes: Lanes, on canvas: inout Canvas) {
        let style = step.isTrouble ? "wrong" : "plain"
        switch step.shape {
        case .note(let place), .stop(let place), .start(let place):
            canvas.box(step.label, x: lanes[place], style: style, boxStyle: "box \(style)")
        case .message(let from, let to):
            for place in to {
                // Begin at the nearest receiver between the two, so that no lines overlap.
                let before = to.filter { min(from, place) < $0 && $0 < max(from, place) }
                let start = before.min { abs($0 - place) < abs($1 - place) } ?? from
                canvas.arrow(from: lanes[start], to: lanes[place], style: style)
            }
            canvas.write(
                step.label, x: lanes.beside(from, towards: to), y: canvas.y - 6, style: "label \(style)",
                anchor: "middle")
        case .lost(let from, let to):
            canvas.lostArrow(from: lanes[from], to: lanes[to], style: style)
            canvas.write(
                step.label, x: lanes.beside(from, towards: [to]), y: canvas.y - 6, style: "label \(style)",
                anchor: "middle")
        }
    }

    private static func tellEnding(_ story: Story, on canvas: inout Canvas) {
        func tell(_ text: String, mark: String, style: String) {
            canvas.write(mark, x: 24, style: style)
            for line in Narration.wrap(text, width: 120) {
                canvas.write(line, x: 44, style: style)
                canvas.y += 20
            }
        }
        tell(story.ending.joined(separator: " "), mark: "", style: "plain")
        for problem in story.problems { tell(problem.sentence, mark: "!", style: "wrong") }
        if story.problems.isEmpty { tell(Narration.allIsWell, mark: "✓", style: "strong") }
    }
}

/// The horizontal positions of the lifelines, by the number of their place.
private struct Lanes {
    var count: Int
    private let left = 64
    private let right = Canvas.width - 24

    init(count: Int) { self.count = count }

    subscript(place: Int) -> Int { left + (right - left) * (2 * place + 1) / (2 * count) }

    /// The middle between the sender's lifeline and the next one towards the farthest receiver. A label hides nothing there.
    func beside(_ sender: Int, towards receivers: [Int]) -> Int {
        let farthest = receivers.max { abs($0 - sender) < abs($1 - sender) } ?? sender
        return (self[sender] + self[sender + (farthest > sender ? 1 : -1)]) / 2
    }
}
