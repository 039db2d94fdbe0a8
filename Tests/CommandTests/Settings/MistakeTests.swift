import Testing

@testable import starling

@Suite("Mistakes in settings files") struct MistakeTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    @Test(
        "Each mistake is named with its line and the remedy",
        arguments: [
            ("open: yes\nhttp: *:7480\n", 2, "this value needs quotes: `http: \"*:7480\"`"),
            ("open: yes\nhttp: [::]:7480\nuser: a\n", 2, "this value needs quotes: `http: \"[::]:7480\"`"),
            ("open: yes\nhttp:127.0.0.1:7480\n", 2, "a space is missing after `http:`"),
            ("http:127.0.0.1:7480\n", 1, "a space is missing after `http:`"),
            ("open: yes\nhttp 7480\nuser: a\n", 2, "expected a name, a colon and a value"),
            ("open: yes\n\tuser: a\n", 2, "this line has a tab"),
            ("user: a\nopen: yes\nuser: b\n", 3, "user appears twice, first in line 1"),
            ("open: yes\nuser: \"a\n", 2, "the quotes are not closed"),
            ("open: yes\nbackups: \"C:\\x\"\n", 2, "a backslash must be written twice"),
            ("open: yes\nlog_level: info\n", 2, "\"log_level\" is not a setting. Did you mean log-level?"),
            ("open: yes\nhtpt: 127.0.0.1:7480\n", 2, "\"htpt\" is not a setting. Did you mean http?"),
            ("colour: red\n", 1, "\"colour\" is not a setting. The settings are servers, client-file,"),
            ("user: [a, b]\n", 1, "user must be a plain value"),
            ("open: yes\nhttp: *nowhere\n", 2, "this value needs quotes: `http: \"*nowhere\"`"),
            ("open: yes\nservers: [*nowhere]\n", 2, "the alias *nowhere needs an earlier value"),
            ("open: yes\nuser: a\u{1}\n", 2, "control characters are not allowed"),
            ("open: yes\n---\nuser: a\n", 2, "a second document begins here"),
            ("open: yes\nservers: " + String(repeating: "[", count: 100), 2, "nested at most 64 deep"),
        ])
    func mistakes(text: String, line: Int, words: String) throws {
        let path = try directory.write(text, to: "a.yaml")
        let problem = #expect(throws: CLIError.self) { try ConfigFile(path: path) }
        #expect(problem?.text.hasPrefix("\(path), line \(line): ") == true, "\(problem?.text ?? "")")
        #expect(problem?.text.contains(words) == true, "\(problem?.text ?? "")")
    }

    @Test(
        "The values that setup writes are read back unchanged",
        arguments: [
            "plain", "*:7480", "a: b #c", "\"\u{301}\\\u{301}", "a\nb\n", "a\r\n\tb", "\0\u{1B}\u{7F}",
            "a\u{85} b\u{2028} c\u{2029} d", "\u{FEFF}\u{FFFE}\u{FFFF}", " Zoë 😀 ",
        ])
    func writtenValues(value: String) throws {
        let path = try directory.write(SettingsText.make(for: "a", [.objectStoreRegion: value]), to: "a.yaml")
        #expect(try ConfigFile(path: path).values == [.objectStoreRegion: value])
    }

    @Test("Line ends that only the parser counts do no harm")
    func rareLineEnds() throws {
        let path = try directory.write("#\u{2028}#\u{2028}#\u{2028}#\nhttp:127.0.0.1:7480\n", to: "a.yaml")
        #expect(throws: CLIError.self) { try YAMLFile.read(path) }
    }

    @Test("Wrong values are named with their lines, in the file of one server and of several")
    func values() async throws {
        let path = try directory.write("# mine\r\n\r\nhttp: 127.0.0.1:99999\r\nopen: maybe\r\n", to: "a.yaml")
        let settings = try Settings(flags: [:], config: path, environment: ["HOME": directory.path])
        let problems = SettingsCheck(settings).mistakes.all.map(\.text)
        #expect(problems.count == 2)
        #expect(problems.contains { $0.hasPrefix("\(path), line 3: http: \"127.0.0.1:99999\" is not HOST:PORT") })
        #expect(problems.contains { $0.hasPrefix("\(path), line 4: open must be yes or no, not \"maybe\"") })

        let several = """
            defaults:
              log-level: loud
            servers:
              - name: a
                plan: a.plan.json
              - name: b
                segment-mebibytes: 0
            """
        let file = try UpFile(path: directory.write(several, to: "cluster.yaml"))
        let found = await file.problems().map(\.text)
        let expected = [
            "server a: \(file.path), line 2: log-level must be one of",
            "server a: \(file.path), line 5: plan: \(directory.path)/a.plan.json is not there; `starling cluster plan` makes",
            "server b: \(file.path), line 2: log-level must be one of",
            "server b: \(file.path), line 7: segment-mebibytes must be a whole number",
        ]
        #expect(
            found.count == expected.count && zip(found.sorted(), expected).allSatisfy { $0.hasPrefix($1) }, "\(found)")
    }

    @Test(
        "`config validate` reports mistakes of syntax, names, values and files at once, in the order of their lines",
        arguments: [
            (
                "htpt: 1\nhttp: *:7480\nopen: maybe\nuser: [a]\nplan: none\ntoken-file: none\nopen: yes\n",
                [1, 2, 3, 4, 5, 6, 7]
            ),
            ("peer: 127.0.0.1:7440\nclient: 127.0.0.1:7440\nlog-level: loud\n", [2, 3]),
            (
                "log: x\nservers:\n  - name: a\n    htpt: 1\n    open: maybe\n    plan: none\n  - data: d\n",
                [1, 4, 5, 6, 7]
            ),
        ])
    func allAtOnce(text: String, lines: [Int]) async throws {
        let result = try await Program.run(["config", "validate", directory.write(text, to: "a.yaml")], in: directory)
        let named = result.errors.matches(of: #/yaml, line (\d+)/#).compactMap { Int($0.1) }
        #expect(result.code == 2 && named == lines, "\(result.errors)")
    }

    @Test(
        "A file for `starling up` needs neither `logs` nor `data`, and the package's service may write to the defaults")
    func defaults() throws {
        let file = try UpFile(path: directory.write("servers: [{name: a}, {name: b}]", to: "cluster.yaml"))
        #expect(file.servers.map { $0.settings[.data] } == ["\(directory.path)/data/a", "\(directory.path)/data/b"])
        #expect(
            UpFile.Paths(of: "/etc/starling") == UpFile.Paths(data: "/var/lib/starling", logs: "/var/log/starling"))
    }

    @Test("Folders that the service may not write to are reported before it starts")
    func sandbox() throws {
        let shown = """
            StateDirectory=starling/a
            ProtectSystem=strict
            ReadWritePaths=-/var/backups -/srv
            """
        let sandbox = try #require(ServiceSandbox(of: "starling@a.service", shown: shown))
        for path in ["/var/lib/starling/a/backups", "/srv/starling"] {
            #expect(sandbox.problem(writingTo: path) == nil)
        }
        for path in ["/etc/starling/logs", "/var/lib/starling/b", "/srv2"] {
            let words = "starling@a.service may not write to \(path), only to /var/backups, /srv, /var/lib/starling/a"
            #expect(sandbox.problem(writingTo: path)?.hasPrefix(words) == true)
        }
        #expect(ServiceSandbox(of: "starling@a.service", shown: "ProtectSystem=no") == nil)
    }
}
