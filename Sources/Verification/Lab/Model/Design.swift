/// A way to store tuples on several machines. It contains the people and machines of a schedule.
protocol Design {
    var story: Story { get set }
    /// Begins all acts at the same time, and continues until nothing more happens.
    mutating func perform(_ acts: [Act])
    /// The visible state between two moments.
    var observation: Observation { get }
    /// Called after the last moment.
    mutating func finish()
}

extension Design {
    mutating func finish() {}

    /// Performs the whole schedule. Looks for problems after every moment, because temporary problems count, too.
    mutating func play(_ schedule: Schedule) -> Story {
        var passing: [Problem] = []
        for (moment, acts) in zip(1..., schedule) {
            perform(acts)
            if moment < schedule.count {
                passing += observation.problems.compactMap { $0.passing(after: story.steps.count) }
            }
        }
        finish()
        let last = observation
        story.ending = last.lines
        story.problems = Problem.latest(passing + last.problems)
        return story
    }
}

extension Problem {
    /// The problem as it is reported if it was seen before the end. A missing answer may still arrive, so it does not count yet.
    fileprivate func passing(after step: Int) -> Problem? {
        switch self {
        case .unanswered: nil
        case .difference(let holdings, _): .difference(holdings, after: step)
        default: self
        }
    }

    /// Removes repeated problems. Differences and duplicates are reported as they were at last.
    fileprivate static func latest(_ problems: [Problem]) -> [Problem] {
        problems.indices.filter { place in
            !problems[(place + 1)...].contains { $0.isNews(of: problems[place]) }
        }.map { problems[$0] }
    }

    private func isNews(of other: Problem) -> Bool {
        switch (self, other) {
        case (.difference, .difference): true
        case (.duplicate(let message, _), .duplicate(let same, _)): message == same
        default: self == other
        }
    }
}
