import BlogModel
import BlogStore
import ClusterStatus
import Localization

/// Something to tell about a problem.
enum ProblemNews {
    /// The problem is new, has become worse, or is due for its reminder.
    case problem(SiteProblem, former: ToldProblem?)
    case solved(ToldProblem)

    /// The news for somebody who has been told these problems.
    static func due(_ history: ProblemHistory, told: [ToldProblem], now: WallTime) -> [ProblemNews] {
        let problems = history.lasting.compactMap { problem -> ProblemNews? in
            guard let former = told.first(where: { $0.key == problem.key }) else {
                return .problem(problem, former: nil)
            }
            let period: TimeSpan = problem.isMereWarning ? .days(7) : .days(1)
            // The clock may have been ahead then.
            let isOld = now >= former.time + period || former.time >= now + .days(1)
            return isOld || former.isWarning && !problem.isWarning ? .problem(problem, former: former) : nil
        }
        return problems + told.filter { history.isOver($0.key, of: $0.servers) }.map(ProblemNews.solved)
    }

    var key: String {
        switch self {
        case .problem(let problem, _): problem.key
        case .solved(let told): told.key
        }
    }

    var former: ToldProblem? {
        switch self {
        case .problem(_, let former): former
        case .solved(let told): told
        }
    }

    /// A mail about a pause of mail could arrive only after that pause.
    var isMailed: Bool { key != SiteProblem.Kind.mailPaused.rawValue }

    /// The record once this is told; nil if none remains.
    func record(at now: WallTime) -> ToldProblem? {
        guard case .problem(let problem, _) = self else { return nil }
        return ToldProblem(
            key: problem.key, title: problem.title, servers: problem.serversThatKnow,
            isWarning: problem.isWarning, time: now)
    }

    /// Updates a list of told problems once this is told.
    func note(in told: inout [ToldProblem], at now: WallTime) {
        told = told.filter { $0.key != key } + [record(at: now)].compactMap { $0 }
    }

    var logLine: String {
        switch self {
        case .problem(let problem, _):
            "problem: \(problem.title). \(problem.consequence) \(problem.remedy)"
                + (problem.detail.map { " (\($0))" } ?? "")
        case .solved(let told): "solved: \(told.title)"
        }
    }

    func letter(to mailbox: Mailbox) -> Letter {
        switch self {
        case .problem(let problem, _):
            let command = problem.command.map { [Phrase(verbatim: "    " + $0.replacing("\n", with: "\n    "))] } ?? []
            let addresses = problem.addresses.map { Phrase("Server \($0.server) has the address \($0.endpoint).") }
            let outlook =
                problem.isMereWarning
                ? Phrase("You hear of this again each week, and when it is solved.")
                : Phrase("You hear of this again each day, and when it is solved.")
            let opening = [problem.title.sentence, problem.consequence] + addresses
            var letter = Letter(
                subject: Phrase("Your site"), paragraphs: opening + [problem.remedy] + command + [outlook],
                quote: problem.detail ?? "", path: problem.kind.page)
            letter.headline = mailbox.say(problem.title)
            return letter
        case .solved(let told):
            let solved = AccountEvent.problemSolved.phrase(told.title)
            var letter = Letter(subject: Phrase("Your site"), paragraphs: [solved.sentence], path: "/admin")
            letter.headline = mailbox.say(solved)
            return letter
        }
    }
}
