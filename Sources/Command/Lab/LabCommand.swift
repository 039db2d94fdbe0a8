import CommandArguments
import Foundation
import InputFiles
import Lab
import Localization
import Simulation
import TupleJSON

struct LabCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lab",
        abstract: "Watch how earlier designs failed, and what each rule of Raft is for.",
        discussion: """
            Two earlier designs of this platform lost, doubled and mixed up what people wrote. Here they fail again, as small \
            models in virtual time, and then Starling's real core is given the same people, the same messages and the same \
            restarts. Seven lessons then go into Raft: the real core plays each with one rule, and without it. Every run \
            is the same. docs/lessons.md tells the whole story, and docs/lab-scripts.md shows how to write your own.

              starling lab                                      lists the failures
              starling lab recovery-duplicates                  step by step, with diagrams
              starling lab divergence --svg divergence.svg      the diagrams as a picture
              starling lab divergence --json
              starling lab --lessons                            lists the lessons
              starling lab figure-8 --html figure-8.html        every message and log, in a browser
              starling lab partition --script > mine.txt        a lesson as a script that you can change
              starling lab mine.txt --html mine.html            plays your script
            """)

    @Argument(
        help: ArgumentHelp(
            "The failure or lesson to show, or the file of a script (- for standard input). Without it, the failures are listed.",
            valueName: "name"))
    var name: String?
    @Option(help: ArgumentHelp("Draw the diagrams into this file, as SVG.", valueName: "file"))
    var svg: String?
    @Option(help: ArgumentHelp("Write a page that steps through Starling's run into this file.", valueName: "file"))
    var html: String?
    @Flag(help: "List the lessons about Raft.")
    var lessons = false
    @Flag(help: "List the rules that a script can switch off, beginning with those that suit a class.")
    var rules = false
    @Flag(help: "Print a lesson's script, and do not play it.")
    var script = false
    @Flag(
        help:
            "Print JSON: name, summary, setting, why, and for both earlier and starling: design, places, steps, ending, problems."
    )
    var json = false

    /// The file of a student's script, if the name is not one of the lab's own.
    private var path: String? {
        guard let name, Scenario.named(name) == nil, Lesson.named(name) == nil else { return nil }
        return name == "-" ? InputFile.standardInput : UserDirectories.expanded(name)
    }

    func validate() throws {
        let names = Scenario.all.map(\.name).joined(separator: ", ")
        let all = names + ", " + Lesson.all.map(\.name).joined(separator: ", ")
        if let path, !FileManager.default.fileExists(atPath: path) {
            throw ValidationError("there is no \"\(path)\" in the lab, and no such file: the names are \(all)")
        }
        if let path, let html,
            Set([path, html].map { URL(fileURLWithPath: $0).resolvingSymlinksInPath().path }).count == 1
        {
            throw ValidationError("--html would overwrite your script: name another file, such as run.html")
        }
        if script, name.flatMap(Lesson.named) == nil || html != nil || json {
            throw ValidationError(
                "--script only prints a lesson, as in `starling lab partition --script`. "
                    + "To play a script, give its file alone: `starling lab mine.txt`")
        }
        if rules, name != nil { throw ValidationError("--rules lists the rules, and takes no name") }
        if html != nil, name == nil { throw ValidationError("--html shows one run: name one of \(all)") }
        if svg != nil, name.flatMap(Scenario.named) == nil {
            throw ValidationError("--svg draws one failure: name one of \(names)")
        }
    }

    func run() throws {
        if let path { return try show(PlayedStory(scriptAt: path)) }
        if let lesson = name.flatMap(Lesson.named) {
            return script ? Terminal.lines(lesson.script) : try show(PlayedStory(lesson))
        }
        guard let scenario = name.flatMap(Scenario.named) else { return list() }
        let outcome = scenario.play()
        Terminal.lines(json ? LabCommand.json(outcome).text : Narration(outcome).text)
        if let html, let recording = scenario.record() {
            try RunViewer(
                title: "\(scenario.name) in Starling", introduction: scenario.setting, runs: [("Starling", recording)]
            ).write(to: html)
        }
        guard let svg else { return }
        do {
            try Data(VectorDiagram(outcome).text.utf8).write(to: URL(fileURLWithPath: svg), options: .atomic)
        } catch {
            throw CLIError(.failed, "cannot write \(svg): \(error.localizedDescription)")
        }
    }

    private func show(_ played: PlayedStory) throws(CLIError) {
        Terminal.lines(json ? played.json.text : played.text)
        if let html { try played.viewer.write(to: html) }
    }

    private func list() {
        let all: [(name: String, summary: String)] =
            if rules {
                RuleList.all
            } else if lessons {
                Lesson.all.map { ($0.name, $0.summary) }
            } else {
                Scenario.all.map { ($0.name, $0.summary) }
            }
        if json {
            let scenarios = all.map { scenario in
                JSON.object([.init("name", .string(scenario.name)), .init("summary", .string(scenario.summary))])
            }
            return Terminal.line(JSON.array(scenarios).text)
        }
        if rules { return Terminal.lines(RuleList.text) }
        let width = all.map(\.name.count).max() ?? 0
        for scenario in all {
            let space = String(repeating: " ", count: width - scenario.name.count)
            Terminal.line("\(scenario.name)\(space)  \(scenario.summary)")
        }
    }

    // MARK: - JSON

    private static func json(_ outcome: Scenario.Outcome) -> JSON {
        .object([
            .init("name", .string(outcome.scenario.name)), .init("summary", .string(outcome.scenario.summary)),
            .init("setting", .string(outcome.scenario.setting)), .init("why", .string(outcome.scenario.why)),
            .init("earlier", json(outcome.earlier)), .init("starling", json(outcome.starling)),
        ])
    }

    private static func json(_ story: Story) -> JSON {
        .object([
            .init("design", .string(story.design)),
            .init("places", .array(story.places.map { .string($0) })),
            .init("steps", .array(zip(1..., story.steps).map { json($0, $1, story.places) })),
            .init("ending", .array(story.ending.map { .string($0) })),
            .init(
                "problems",
                .array(
                    story.problems.map {
                        .object([.init("kind", .string($0.kind)), .init("text", .string($0.sentence))])
                    })),
        ])
    }

    private static func json(_ number: Int, _ step: Step, _ places: [String]) -> JSON {
        let (kind, from, to): (String, Int, [Int]) =
            switch step.shape {
            case .message(let from, let to): ("message", from, to)
            case .lost(let from, let to): ("lost", from, [to])
            case .note(let place): ("note", place, [])
            case .stop(let place): ("stop", place, [])
            case .start(let place): ("start", place, [])
            }
        return .object([
            .init("number", .int(Int64(number))), .init("kind", .string(kind)),
            .init("place", .string(places[from])), .init("to", .array(to.map { .string(places[$0]) })),
            .init("label", .string(step.label)), .init("text", .string(step.sentence)),
            .init("is_trouble", .bool(step.isTrouble)),
        ])
    }
}
