import Simulation
import Testing

@testable import Lab

@Suite("Students' scripts")
struct ScriptTests {
    private func play(_ text: String) throws -> RunRecording { try ScriptParser.parse(text).play(keepsRules: false) }

    private func mistakes(_ text: String) -> [String] {
        do { _ = try ScriptParser.parse(text) } catch { return error.all.map { "\($0.line): \($0.text)" } }
        return []
    }

    @Test(
        "a mistake names its line",
        arguments: [
            ("crahs a", "found “crahs”"), ("crash d", "a server (a, b, c)"), ("wait 5", "a time"),
            ("wait -1 ms", "a time"), ("wait 1,5 s", "a time"), ("wait 99999999999999999999 s", "60 seconds"),
            ("servers 0", "1 to 7"), ("without luck", "--rules"), ("write at a", "is missing"),
            ("write \"x", "quotation mark"), ("write x y", "found “y”"), ("read by 4", "1 to 3"),
            ("cut a from a", "both sides"), ("cut a b c", "other side"), ("add e", "beginning with d"),
            ("clock a 0%", "1 to 100"), ("begin crash a", "write, take, read"),
        ])
    func mistake(line: String, words: String) {
        let found = mistakes("# mine\r\n\r\n\(line)\r\nread")
        #expect(found.count == 1 && found.allSatisfy { $0.hasPrefix("3: ") && $0.contains(words) }, "\(found)")
    }

    @Test("all mistakes are reported at once, and a script is neither empty nor endless") func wholeScript() {
        #expect(mistakes("read\nservers 5\nfly").map { $0.prefix(1) } == ["2", "3"])
        #expect(mistakes("# nothing").count == 1)
        #expect(mistakes(String(repeating: "heal\n", count: 300)) == ["201: a script has at most 200 commands"])
    }

    @Test("the examples in messages are right", arguments: ScriptParser.Command.allCases)
    func examples(command: ScriptParser.Command) {
        #expect(mistakes((command == .promote ? "add d\n" : "") + command.rawValue + "\nread").isEmpty)
    }

    @Test(
        "a run tells what became of each line",
        arguments: [
            ("\tWrite\u{a0}“Job 1” AT B # first\nKill B,\nwait 0.1s;\ntake", "returns “Job 1”"),
            ("write e\u{301}\ntake \u{e9}", "returns “é”"), ("write x for 20 ms\nwait 400 ms\nread", "returns nothing"),
            ("crash a\nwrite x", "is acknowledged"), ("crash a b c\nread", "no server leads"),
            ("crash a\nwrite x at a\nretry at b", "at b is acknowledged"), ("elect c", "c leads term 2"),
            ("crash a b\nelect c", "not become a leader"), ("start a", "running already"),
            ("await", "without a result"), ("stand b c", "a still leads"),
            ("crash a\nstand b\nstand c", "names both: stand b c"),
            ("servers 1\nremove a", "is refused"), ("crash a b c\nwait 60 s\nwait 1 s\nheal", "stops in line 3"),
        ])
    func tells(script: String, words: String) throws {
        let run = try play(script)
        #expect(run.violation == nil && run.harm == nil)
        #expect(run.steps.contains { $0.kind == .result && $0.sentence.contains(words) })
    }

    @Test("a server stops if the others contradict what it has applied") func contradiction() throws {
        let run = try play("without commitWithoutMajority\ncut a\nwrite x\nelect b\nheal\nwait 200 ms")
        #expect(run.steps.contains { $0.sentence.hasPrefix("Server a stops itself") })
        #expect(run.violation != nil && run.harm == nil, "no client has looked")
    }

    @Test(
        "servers that stand together split the vote, and a later term has a leader",
        arguments: [
            ("crash a\nstand b c", "1 for b, 1 for c"), ("cut a\nstand b c", nil),
            ("crash a\nstart a\nstand a b c", "1 for a, 1 for b, 1 for c"),
            ("servers 5\ncrash a\nstand b c\ncut b d", "2 for b, 2 for c"),
        ] as [(String, String?)])
    func splitVote(script: String, counts: String?) throws {
        let run = try play(script + "\nwait 20 ms\nheal\nwait 1 s\nwrite x")
        let sentences = run.steps.map(\.sentence)
        #expect(run.violation == nil)
        #expect(!sentences.contains { $0.contains("leads term 2") })
        #expect(sentences.contains { $0.hasSuffix("is acknowledged.") })
        if let counts { #expect(sentences.contains { $0.hasPrefix("The votes of term 2 are split: \(counts).") }) }
    }

    @Test(
        "a read is called stale only if nothing is lost",
        arguments: [
            ("without readsWithoutBarrier\ncut c\nwrite x\nread at c", "A read is stale"),
            ("without readsWithoutBarrier\nwrite x\nwait 50 ms\ncut c\ntake x\nread at c", "A read is stale"),
            ("without readsWithoutBarrier\ncut a\nclock a 1%\nelect b\nwrite x at b\nread at a", "A read is stale"),
            (
                "without ackBeforeDurable\ndisk b c 50 ms\nwrite x\ncrash a b c\nstart b c\nread",
                "An acknowledged write is gone"
            ),
        ])
    func staleRead(script: String, name: String) throws {
        #expect(try #require(play(script).harm).hasPrefix(name))
    }

    @Test("no rule is broken before the script begins", arguments: RuleList.all.prefix(9).map(\.name))
    func beginning(rule: String) throws { #expect(try play("without \(rule)\nsay Go.").violation == nil) }

    @Test("a vote that is not saved is described in words") func unsavedVote() throws {
        let violation = try #require(play("without voteNotSaved\nelect b").violation)
        #expect(violation.hasSuffix("its disk has term 2 and no vote"))
    }

    @Test("the list has each rule once, and begins with those for a class") func rules() {
        #expect(RuleList.all.map(\.name).sorted() == KnownMutation.all.map(\.name).sorted())
        #expect(RuleList.all.allSatisfy { KnownMutation.Layer(rawValue: $0.summary) != nil })
        #expect(RuleList.text.split(separator: "\n")[1].hasPrefix("  voteTwice "))
        #expect(KnownMutation.all.allSatisfy { RuleList.text.contains($0.name) })
    }

    @Test("only results that no correct space could give are harm") func promises() {
        /// The calls follow each other. Nil stands for no result.
        func harm(_ history: (RunScript.Request, [String]?)...) -> String {
            let calls = zip(UInt64(0)..., history).map { time, call in
                ClientCall(
                    request: call.0, client: 0, server: 0, began: time * 10, ended: call.1.map { _ in time * 10 + 10 },
                    found: call.1 ?? [])
            }
            return calls.last.flatMap(ClientPromises(calls: calls).harm)?.sentence ?? ""
        }
        let (write, take) = (RunScript.Request.write("x", lease: nil), RunScript.Request.take(nil, blocks: false))
        #expect(harm((write, nil), (.read, []), (.read, ["x"])).isEmpty)
        #expect(harm((write, []), (take, nil), (.read, [])).isEmpty)
        #expect(harm((write, []), (write, []), (take, ["x"]), (take, ["x"])).isEmpty)
        #expect(harm((write, []), (take, [])).contains("is gone"))
        #expect(harm((write, []), (take, ["x"]), (take, ["x"])).contains("taken twice"))
        #expect(harm((write, []), (take, ["x"]), (.read, ["x"])).contains("is back"))
        #expect(harm((write, []), (.read, ["x", "x"])).contains("done twice"))
        #expect(harm((write, nil), (.read, ["x"]), (.read, [])).contains("contradict"))
    }
}
