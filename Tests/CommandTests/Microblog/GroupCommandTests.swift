import Testing

@Suite("Groups on the command line")
struct GroupCommandTests {
    private let password = "a horse on the battery"

    @Test("operators and members manage them, and no post for a group becomes public")
    func groups() async throws {
        try await withCluster(servers: 1) { cluster in
            /// - Parameter text: a last argument with spaces.
            @discardableResult
            func run(_ line: String, _ text: String..., code: Int = 0, says words: String = "") async throws -> String {
                let input = line.hasPrefix("login") || line.hasPrefix("admin user") ? password : ""
                let result = try await cluster.run(line.split(separator: " ").map(String.init) + text, input: input)
                let said = result.output + result.errors
                #expect(Int(result.code) == code && (words.isEmpty || said.contains(words)), "\(line): \(said)")
                #expect(!said.contains("internal error"), "\(line): \(said)")
                return said
            }
            try await run("admin user create ada --role admin")
            try await run("admin access open")
            try await run("admin site --post-length 500")
            try await run("admin user create bob")
            try await run("admin group create Board --owner ada", says: "is private; members post there with !board")
            try await run("admin group create News --owner ada --open --posters owners")
            try await run("group list", code: 4, says: "starling login")
            try await run("login bob")
            let (hidden, missing) = (
                try await run("group show board", code: 3), try await run("group show bored", code: 3)
            )
            #expect(hidden == missing)
            try await run("group create Choir", code: 4)
            try await run("admin group creators members")
            try await run("group create Choir")
            try await run("group add choir @ada", says: "ada is in Choir now")
            try await run("group owner choir ada")
            try await run("group set choir --open", code: 2)
            try await run("group set choir --description Songs")
            try await run("group notify choir none")
            try await run(
                "group show choir", says: "Songs\naccess: private\nposters: members\nnotify: none\nowners: ada, bob")

            let long = String(repeating: "secret ", count: 100) + "!choir"
            try await run("post --group choir", "secret one", says: "posted in Choir")
            try await run("post", "secret two #songs !choir", says: "posted in Choir")
            try await run("post --split", long, code: 2, says: "--group")
            try await run("post --split --group choir", long)
            try await run("post", "secret !news", code: 4, says: "in no group called")
            try await run("post", "colour: red !important", code: 4, says: "If you meant no group")
            try await run("post --json", "colour: red `!important`", says: "position")
            try await run("group posts choir", says: "bob in the group Choir")

            try await run("group leave choir")
            try await run("post", "secret three !choir", code: 4, says: "in no group called")
            try await run("admin group add choir bob", says: "bob is not added")
            try await run("group join choir")
            try await run("admin group remove choir bob")
            try await run("admin group show choir", says: "members: ada\n")
            try await run("admin group list", says: "Choir")
            try await run("admin group delete choir", code: 2, says: "--yes")
            try await run("admin group delete choir --yes")
            #expect(try await !run("admin group list", says: "!board").contains("Choir"))
            try await run("admin group deleted", says: "Choir")
            try await run("admin group restore choir", says: "Choir is back")
            try await run("admin group restore choir", code: 3)
            try await run("admin group show choir", says: "members: ada\n")
            try await run("logout")
            #expect(try await !run("timeline", says: "!important").contains("secret"))
        }
    }
}
