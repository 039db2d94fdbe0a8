import Simulation

/// All mistakes of a script.
package struct ScriptMistakes: Error {
    package var all: [(line: Int, text: String)] = []
}

/// Reads a script. A line has one command.
package struct ScriptParser {
    private typealias Problem = ScriptWords.Problem

    /// The raw value is an example, which begins with the command's name.
    enum Command: String, CaseIterable {
        case servers = "servers 5"
        case without = "without voteTwice"
        case snapshots = "snapshots every 6"
        case write = "write x at a"
        case take = "take x at a"
        case blockingTake = "await x at a"
        case read = "read at a"
        case begin = "begin write x at a"
        case retry = "retry at b"
        case wait = "wait 20 ms"
        case crash = "crash a"
        case start = "start a"
        case pause = "pause a 500 ms"
        case disk = "disk a 50 ms"
        case clock = "clock a 10%"
        case cut = "cut a from b c"
        case drop = "drop votes from a to b"
        case delay = "delay from a to b 50 ms"
        case heal
        case stand = "stand b"
        case elect = "elect b"
        case add = "add d"
        case promote = "promote d"
        case remove = "remove c"
        case say = "say Now b has the entry."

        var name: String { String(rawValue.prefix { $0 != " " }) }
    }

    /// The demo says `kill`.
    private static let synonyms: [String: Command] = ["kill": .crash, "restart": .start]

    private var script = RunScript()
    private var words = ScriptWords("")
    /// The number of servers at the present line.
    private var count: Int { script.servers + script.spares }

    package static func parse(_ text: String) throws(ScriptMistakes) -> RunScript {
        var (parser, mistakes, commands) = (ScriptParser(), ScriptMistakes(), 0)
        for (number, line) in zip(1..., text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)) {
            parser.words = ScriptWords(line)
            guard !parser.words.isAtEnd else { continue }
            commands += 1
            guard commands <= RunScript.maximumLines else {
                mistakes.all.append((number, "a script has at most \(RunScript.maximumLines) commands"))
                break
            }
            do { try parser.readLine(number) } catch { mistakes.all.append((number, error.text)) }
        }
        guard mistakes.all.isEmpty else { throw mistakes }
        guard !parser.script.lines.isEmpty else {
            throw ScriptMistakes(all: [(1, "nothing happens in this script. Add a line such as: write x")])
        }
        return parser.script
    }

    private mutating func readLine(_ number: Int) throws(Problem) {
        var whole = words
        let command = try command(among: Command.allCases)
        do throws(Problem) {
            let action = try action(of: command)
            guard words.isAtEnd else { throw words.expected("the end of the line") }
            if let action { script.lines.append(.init(number: number, text: try whole.sentence(), action: action)) }
        } catch {
            throw Problem("\(error.text). Example: \(command.rawValue)")
        }
    }

    private mutating func command(among commands: [Command]) throws(Problem) -> Command {
        let name = Self.synonyms[words.next]?.name ?? words.next
        guard let command = commands.first(where: { $0.name == name }) else {
            throw Problem(words.expected("a command").text + ". Use " + commands.map(\.name).joined(separator: ", "))
        }
        words.skipWord()
        return command
    }

    /// Returns nil for a command that sets the cluster up.
    private mutating func action(of command: Command) throws(Problem) -> RunScript.Action? {
        switch command {
        case .servers, .without, .snapshots:
            try setUp(command)
            return nil
        case .write, .take, .read: return try request(command, waits: true)
        case .blockingTake: return try request(command, waits: false)
        case .begin: return try request(self.command(among: [.write, .take, .read]), waits: false)
        case .retry: return .retry(server: words.accept("at") ? try words.server(of: count) : nil)
        case .wait: return .wait(try words.milliseconds())
        case .crash: return .crash(try servers())
        case .start: return .start(try servers())
        case .pause: return .pause(try servers(), try words.milliseconds())
        case .disk: return .disk(try servers(), try words.milliseconds())
        case .clock: return .clock(try servers(), percent: UInt64(try words.number(1...100, unit: "%")))
        case .cut:
            let links = try sides(separatedBy: "from")
            return .cut(links.from, from: links.to)
        case .drop:
            guard let kind = RunScript.Loss.Kind(rawValue: words.next) else {
                throw words.expected("all, votes, appends or new entries")
            }
            words.skipWord()
            if kind == .new { _ = words.accept("entries") }
            return .drop(.init(kind: kind, links: try links()))
        case .delay: return .delay(try links(), try words.milliseconds())
        case .heal: return .heal
        case .stand: return .stand(try servers())
        case .elect: return .elect(try words.server(of: count))
        case .add: return .add(try newServers())
        case .promote: return .promote(try servers())
        case .remove: return .remove(try servers())
        case .say: return .say(try words.sentence())
        }
    }

    private mutating func setUp(_ command: Command) throws(Problem) {
        guard script.lines.isEmpty, script.spares == 0 else {
            throw Problem("“\(command.name)” applies to the whole run, so move it to the top")
        }
        if command == .servers {
            script.servers = try words.number(1...RunScript.maximumServers)
        } else if command == .snapshots {
            _ = words.accept("every")
            script.snapshotEntries = try words.number(2...100, unit: "entries")
        } else {
            repeat { try switchOffRule() } while !words.isAtEnd
        }
    }

    private mutating func switchOffRule() throws(Problem) {
        let name = words.next
        guard let rule = KnownMutation.all.first(where: { $0.name.lowercased() == name }) else {
            throw words.expected("a rule that `starling lab --rules` lists")
        }
        words.skipWord()
        if !script.mutations.contains(where: { $0.name == rule.name }) { script.mutations.append(rule) }
    }

    private mutating func request(_ command: Command, waits: Bool) throws(Problem) -> RunScript.Action {
        let word = command == .read ? nil : try words.tuple()
        var (server, client, lease): (Int?, Int?, UInt64?) = (nil, nil, nil)
        while true {
            if server == nil, words.accept("at") {
                server = try words.server(of: count)
            } else if client == nil, words.accept("by") {
                _ = words.accept("client")
                client = try words.number(1...RunScript.maximumClients)
            } else if lease == nil, command == .write, words.next == "for" {
                lease = try words.milliseconds()
                guard lease != 0 else { throw Problem("a lease lasts at least 1 ms") }
            } else {
                break
            }
        }
        script.clients = max(script.clients, client ?? 1)
        let request: RunScript.Request =
            switch (command, word) {
            case (.write, let word?): .write(word, lease: lease)
            case (.write, nil): throw Problem("the word to write is missing")
            case (.read, _): .read
            default: .take(word, blocks: command == .blockingTake)
            }
        return .request(request, client: (client ?? 1) - 1, server: server, waits: waits)
    }

    private mutating func servers() throws(Problem) -> [Int] { try words.servers(of: count) }

    private mutating func newServers() throws(Problem) -> [Int] {
        guard count < RunScript.maximumServers else { throw Problem("a run has at most \(count) servers") }
        let new = try words.servers(of: RunScript.maximumServers)
        guard new == Array(count..<count + new.count) else {
            throw Problem("new servers get the next letters, beginning with \(RunScript.name(count))")
        }
        script.spares += new.count
        return new
    }

    private mutating func links() throws(Problem) -> RunScript.Links {
        _ = words.accept("from")
        return try sides(separatedBy: "to")
    }

    /// If the second side is missing, it is all other servers.
    private mutating func sides(separatedBy keyword: String) throws(Problem) -> RunScript.Links {
        let first = try servers()
        let second = words.accept(keyword) ? try servers() : (0..<count).filter { !first.contains($0) }
        guard !second.isEmpty else { throw Problem("no server is left for the other side") }
        if let both = first.first(where: second.contains) { throw Problem("\(RunScript.name(both)) is on both sides") }
        return .init(from: first, to: second)
    }
}
