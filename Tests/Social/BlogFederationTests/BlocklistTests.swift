@testable import BlogFederation
import BlogModel
import Federation
import InputFiles
import Testing

@Suite("Lists of rules for other instances")
struct BlocklistTests {
    /// The rows of a list, as `host kind comment`.
    private func read(_ text: String, default kind: HostRule.Kind = .block) throws -> [String] {
        let text = try InputText.text(Array(text.utf8), of: "a list")
        return try Blocklist(text, default: kind).rows.map { row in
            let rule = row.change.applied(to: nil, for: row.host)
            let words = [
                rule.host, rule.kind.rawValue, rule.refusesPictures ? "no-pictures" : "",
                rule.refusesReports ? "no-reports" : "", rule.comment,
            ]
            return words.filter { !$0.isEmpty }.joined(separator: " ")
        }
    }

    @Test("in a JSON object block only the hosts that are marked as blocked")
    func object() throws {
        let text =
            #"{"@spec":"https://l.example/","blocks":{"a.example":{"isBlocked":true,"reason":"spam"},"b.example":{"isBlocked":false}}}"#
        #expect(try read(text) == ["a.example block spam"])
        #expect(throws: BlogError.self) { try read("{\n\"friends\": [\n\"a.example\"\n]}") }
    }

    private static let meaning = [
        "spam.example block sells pills, badly", "loud.example limit no-pictures", "x.example accept no-reports",
    ]
    private static let mastodon = """
        #domain,#severity,#reject_media,#reject_reports,#public_comment,#obfuscate
        spam.example,suspend,false,false,"sells pills, badly",false
        loud.example,silence,true,false,,false
        x.example,noop,false,true,,false

        """

    private static let rows: ArraySlice<Substring> = mastodon.split(separator: "\n").dropFirst()
    private static let saved: [String] = [
        mastodon, "\u{feff}\(mastodon)", mastodon.replacing("\n", with: "\r\n"),
        "My list\n\n\(mastodon)", "# Ours, see https://a.example\n\(mastodon)",
        mastodon.replacing("_", with: " "), mastodon.replacing("\n", with: "\n,,,,,\n"),
        mastodon.replacing("false", with: "FALSCH"),
        // Without the header, and with a number in each row.
        rows.joined(separator: "\n"),
        rows.map { "7,\($0)" }.joined(separator: "\n"),
        // In another order, with semicolons, as spreadsheets save it.
        """
        sep=;
        public_comment;reject_reports;severity;domain;reject_media
        "sells pills, badly";0;Suspend;SPAM.example;0
        ;0;SILENCE;https://loud.example/about;1
        ;1;noop;*.x.example.;0
        """,
    ]

    @Test("mean the same however they were saved", arguments: saved)
    func variants(_ text: String) throws { #expect(try read(text) == Self.meaning, "\(text)") }

    @Test("may have only an instance in each line")
    func lines() throws {
        let text = """
            # Friends don't "quote
            a.example
            @B.example   # nice, and quiet
            bücher.example - books
            a.example

            """
        #expect(
            try read(text, default: .allow) == [
                "a.example allow", "b.example allow nice, and quiet", "xn--bcher-kva.example allow books",
            ])
        #expect(try read("#domain\na.example\nb.example\n") == ["a.example block", "b.example block"])
    }

    @Test(
        "may be a bulleted list, a single line, or JSON",
        arguments: [
            "* a.example\n• b.example\n- c.example", "a.example, b.example, c.example,\n",
            "a.example b.example c.example",
            #"[{"domain":"a.example"},{"domain":"b.example","severity":"suspend"},"c.example"]"#,
        ])
    func shapes(_ text: String) throws {
        #expect(try read(text) == ["a.example block", "b.example block", "c.example block"], "\(text)")
    }

    @Test(
        "do not block a host named in a reason", arguments: ["https://good.example/@admin/1", "reporter@good.example"],
        [",", " "])
    func reasons(_ reason: String, _ separator: String) throws {
        #expect(try read("bad.example\(separator)\(reason)") == ["bad.example block \(reason)"])
    }

    @Test("in JSON may have comments and severities")
    func json() throws {
        let text = #" [{"domain":"a.example","public_comment":"","comment":"rude","severity":"silence"},{"x":1}] "#
        #expect(try read(text) == ["a.example limit rude"])
        #expect(try Blocklist(text, default: .block).leftOut.reasons.map(\.count) == [1])
    }

    @Test(
        "do not turn a limit into a block",
        arguments: [
            "domain,Schwere\na.example,silence", "silence,a.example", "a.example,silenced",
            "a.example,silence\ndomain,severity",
            #"[{"Domain":"a.example","Severity":"silence"}]"#,
        ])
    func limits(_ text: String) throws { #expect(try read(text) == ["a.example limit"]) }

    @Test("report the columns and values that are not understood")
    func unread() throws {
        let list = try Blocklist("domain,reject_media,until\na.example,perhaps,May\n,true,", default: .block)
        #expect(list.unread.reasons.map(\.examples) == [["perhaps (a.example)"], ["until"]] && !list.leftOut.isEmpty)
        #expect(try Blocklist(Self.mastodon, default: .block).unread.isEmpty)
        #expect(try read(#"[{"domain":"a.example","severity":0}]"#).isEmpty)
        #expect(throws: BlogError.self) { try read(#"[{"domain": "a.example", "severity": "noop"},]"#) }
    }

    @Test("that name an instance twice mean the stricter rule")
    func twice() throws {
        #expect(try read("a.example,silence\na.example,suspend\na.example,noop") == ["a.example block"])
    }

    @Test("say what cannot be applied")
    func unreadable() throws {
        let text = "ex***le.com\n127.0.0.1\nlocalhost\ngood.example\nthis is no list of servers\nb.example,unsure"
        let lines = try Blocklist(text, default: .block)
        #expect(lines.rows.map(\.host) == ["good.example", "b.example"])
        #expect(lines.leftOut.reasons.map(\.count) == [1, 3])
        #expect(lines.leftOut.reasons.first?.examples == ["ex***le.com"])
        let table = try Blocklist("domain,severity\na.example,whatever\n", default: .block)
        #expect(table.rows.isEmpty && table.leftOut.reasons.first?.examples == ["whatever (a.example)"])
        for wrong in ["", "\n# nothing\n", "domain,comment\na.example,\"open"] {
            #expect(throws: BlogError.self, "\(wrong)") { try Blocklist(wrong, default: .block) }
        }
    }

    @Test("are exported as Mastodon reads them, without the admins’ private comments")
    func export() throws {
        var loud = HostRule(.limit, "loud.example", comment: "says \"hi\", often")
        loud.refusesPictures = true
        let rules = [
            HostRule(.block, "bea@b.example"), HostRule(.allow, "friend.example"), loud, HostRule(.block, "x.example"),
        ]
        let text = Blocklist.text(rules)
        #expect(
            text == """
                #domain,#severity,#reject_media,#reject_reports,#public_comment,#obfuscate
                loud.example,silence,true,false,,false
                x.example,suspend,false,false,,false

                """)
        #expect(try read(text) == ["loud.example limit no-pictures", "x.example block"])
        #expect(Blocklist.text(rules, isForAllowed: true) == "#domain\nfriend.example\n")
    }
}
