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
            ("await", "without a result"),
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

    @Test("only results that no correct space could give are harm") func promises() {
        /// The calls follow each other. Nil stands for no result.
        func harm(_ history: (RunScript.Request, [String]?)...) -> String {
            let calls = zip(UInt64(0)..., history).map { time, call in
                ClientCall(
                    request: call.0, client: 0, server: 0, began: time * 10, ended: call.1.map { _ in time * 10 + 10 },
                    found: call.1 ?? [])
            }
            return calls.last.flatMap(ClientPromises(calls: calls).harm) ?? ""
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
