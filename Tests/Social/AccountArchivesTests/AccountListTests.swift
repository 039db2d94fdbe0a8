@testable import AccountArchives
import Microblog
import Testing

@Suite("Mastodon's lists, as people save them")
struct AccountListTests {
    private func read(_ file: [UInt8], named name: String) throws -> AccountFileReader {
        var reader = AccountFileReader(address: "https://starling.example")
        try reader.add(file)
        try reader.end(fileName: name)
        return reader
    }

    private func read(_ file: String, named name: String) throws -> AccountFileReader {
        try read(Array(file.utf8), named: name)
    }

    private func expectRefusal(_ file: String, named name: String, _ words: String) {
        let error = #expect(throws: BlogError.self, "\(name)") { try read(file, named: name) }
        #expect(error?.description.contains(words) == true, "\(name): \(String(describing: error))")
    }

    @Test("are known by their header, or by their name")
    func lists() throws {
        let head = "Account address,Show boosts,Notify on new posts,Languages\r\n"
        let following = try read(
            "\u{FEFF}" + head + "bob@social.example,true,false,\r\nann@Starling.example,true,false,\r\n", named: "a.csv"
        )
        #expect(following.export.following == ["ann"])
        #expect(
            following.leftOut.reasons.map(\.count) == [1]
                && following.leftOut.reasons[0].examples == ["bob@social.example"])
        let pages = try read(head + "https://starling.example/@ann\nhttps://b.example/users/bob\n", named: "a.csv")
        #expect(pages.export.following == ["ann"] && pages.leftOut.reasons.map(\.count) == [1])
        // As a spreadsheet saves it.
        let muted = try read("\"Account address\";\"Hide notifications\"\n\"carol\";\"true\"\n", named: "b.csv")
        #expect(muted.export.muted == ["carol"])
        #expect(try read("eve@starling.example\n", named: "blocked_accounts (1).csv").export.blocked == ["eve"])
        let bookmarks =
            "https://starling.example/posts/12\nhttps://starling.example/@ann/13\nhttps://other.example/@ann/1\n"
        #expect(try read(bookmarks, named: "bookmarks.csv").export.bookmarks.map(\.id) == ["13", "12"])
        expectRefusal("bad.example\n", named: "blocked_domains.csv", "files of this kind cannot be imported")
    }

    @Test(
        "a list is refused if its file name and columns leave its kind unclear",
        arguments: [
            ("blocked_accounts (do not follow).csv", ""), ("do_not_follow.csv", ""), ("followers.csv", ""),
            ("unfollowed.csv", ""), ("Mappe2.csv", ""), ("following_blocked.csv", ""),
            ("blocked_accounts.csv", "Account address,Show boosts\n"), ("a.csv", "Account address\n"),
        ])
    func unclearLists(_ name: String, _ head: String) {
        expectRefusal(head + "eve@starling.example\n", named: name, "Rename it to following_accounts.csv")
    }

    @Test("a block list is imported as blocks, whatever else its file name contains")
    func blockedPeople() throws {
        for name in ["blocked_accounts_i_follow.csv", "Blocks.csv", "block lists.csv", "blocked_accounts-2026.csv"] {
            let export = try read("eve@starling.example\n", named: name).export
            #expect(export.blocked == ["eve"] && export.following.isEmpty, "\(name)")
        }
    }

    @Test("columns are found by their headers, in any order, below a title, and as spreadsheets write them")
    func columns() throws {
        var wanted = FollowOptions()
        (wanted.hidesBoosts, wanted.wantsNotifications, wanted.languages) = (true, true, ["en", "pt-BR"])
        for file in [
            "Account address,Show boosts,Notify on new posts,Languages\nann@starling.example,false,true,\"en, pt-BR\"\n",
            "People\n\nLanguages;Notify on new posts;Show boosts;Account address\nen pt-BR;WAHR;FALSCH;@ann@starling.example\n",
            "sep=\t\nshow boosts\taccount address\tlanguages\tnotify on new posts\n0\tann@starling.example\ten,pt-BR\t1\n",
            // Opened with the wrong separator, so that each line was one field.
            "\"Account address,Show boosts,Notify on new posts,Languages\"\n\"ann@starling.example,false,true,\"\"en, pt-BR\"\"\"\n",
        ] {
            let reader = try read(file, named: "a.csv")
            #expect(reader.export.following == ["ann"] && reader.leftOut.isEmpty, "\(file)")
            #expect(reader.export.followOptions == ["ann": wanted], "\(file)")
        }
        let muted = try read("Hide notifications,Account address\nfalse,ann\ntrue,bob\nperhaps,eve\n", named: "b.csv")
        #expect(muted.export.muted == ["ann", "bob", "eve"] && muted.export.followOptions.keys.sorted() == ["ann"])
        #expect(muted.leftOut.reasons.first?.examples == ["Hide notifications, 4: perhaps"])
        expectRefusal("Name,Show boosts\nann,true\n", named: "a.csv", "no column with the header Account address")
        expectRefusal("ann@starling.example,true\n\"bob\n", named: "follows.csv", "in line 2 is not closed")
    }

    @Test("Mastodon's lists of people are lists here, of people whom one follows")
    func peopleLists() throws {
        let file =
            "\"Tea, cake\",ann@starling.example\nChoir,bob@starling.example\nChoir,ann@starling.example\nFar,eve@b.example\n"
        let reader = try read(file, named: "lists.csv")
        #expect(reader.export.personal.lists.map(\.title) == ["Tea, cake", "Choir"])
        #expect(reader.export.personal.lists.map(\.people) == [["ann"], ["bob", "ann"]])
        #expect(reader.export.following == ["ann", "bob", "ann"] && reader.leftOut.reasons.map(\.count) == [1])
        let other = try read("Account address;List name\nann@starling.example;Choir\n", named: "a.csv").export
        #expect(other.personal.lists == [.init(title: "Choir", people: ["ann"])])
    }

    @Test(
        "exported titles begin no cell with a formula, and are imported unchanged",
        arguments: [
            "=1+1", "+1", "-1", "@SUM(A1)", "'=1", "'tis", "a;=1+1", "=\"a\",1", "[work]", "PKW", "<3", "sep=a",
        ])
    func formulas(_ title: String) throws {
        var export = AccountExport()
        export.personal.lists = [.init(title: title, people: ["ann"])]
        let file = AccountListFile.text(.lists, of: export, handle: { "\($0)@starling.example" }, address: \.id)
        #expect(file.prefixMatch(of: #/"?[-=+@]|[^"]*;/#) == nil, "\(file)")
        #expect(try read(file, named: "lists.csv").export.personal.lists == export.personal.lists)
    }

    @Test("the name of a language is reported, and not taken for its code")
    func languageName() throws {
        let reader = try read("Account address,Languages\nann,日本語\n", named: "a.csv")
        #expect(reader.export.followOptions.isEmpty && reader.leftOut.reasons.map(\.count) == [1])
    }

    @Test("entries above the header count, and unknown columns are reported")
    func sortedSheet() throws {
        let reader = try read("abe@starling.example,no\nAccount address,Boosts\nbob,no\n", named: "follows.csv")
        #expect(reader.export.following == ["abe", "bob"] && reader.leftOut.reasons.map(\.examples) == [["Boosts"]])
    }

    @Test("a row with an unexpected column is refused, so that no stray word is followed or blocked")
    func mixedColumns() throws {
        for (file, name) in [
            ("ann@starling.example,choir\n", "lists.csv"), ("rude,ann@starling.example\n", "blocked_accounts.csv"),
            // A spreadsheet has lost the quotation marks around `Tea, cake`.
            ("List name,Account address\nTea,cake,ann@starling.example\n", "a.csv"),
        ] { expectRefusal(file, named: name, "Damaged entries: 1") }
    }

    @Test("a long field with many quotation marks is not read again for each of them", .timeLimit(.minutes(5)))
    func manyQuotes() throws {
        let (spaces, quotes) = (String(repeating: " ", count: 1 << 20), String(repeating: "\"", count: 1 << 21))
        for field in ["\"\(quotes)\"", "\(spaces)x\(quotes)"] {
            #expect(try read("ann,\(field)\n", named: "follows.csv").export.following == ["ann"])
        }
    }

    @Test("people and posts at a former address of the site are recognized as local")
    func formerAddress() throws {
        var reader = AccountFileReader(address: "https://new.example", formerly: ["https://old.example"])
        try reader.add(Array("ann@old.example\nbob@new.example\neve@b.example\n".utf8))
        try reader.end(fileName: "follows.csv")
        #expect(reader.export.following == ["ann", "bob"])
        reader = AccountFileReader(address: "https://new.example", formerly: ["https://old.example"])
        try reader.add(Array("https://old.example/@ann/12\nhttps://new.example/@ann/13\n".utf8))
        try reader.end(fileName: "a.csv")
        #expect(reader.export.bookmarks.map(\.id) == ["13", "12"])
    }

    @Test("remote users stay on the list if local users can follow them")
    func elsewhere() throws {
        var reader = AccountFileReader(address: "https://here.example")
        reader.isFederated = true
        try reader.add(Array("@eve@B.example\nann@here.example\na@b@c\n".utf8))
        try reader.end(fileName: "follows.csv")
        #expect(reader.export.following == ["eve@b.example", "ann"])
        #expect(reader.leftOut.reasons.map(\.count) == [1])
    }

    @Test("blocked instances are imported if the site federates")
    func servers() throws {
        func read(_ text: String, name: String = "blocked_domains.csv") throws -> [String] {
            var reader = AccountFileReader(address: "https://here.example")
            reader.isFederated = true
            try reader.add(Array(text.utf8))
            try reader.end(fileName: name)
            return reader.export.personal.blockedHosts
        }
        for text in ["bad.example\nworse.example\n", "#domain,#severity\nbad.example,suspend\nworse.example,suspend\n"]
        {
            #expect(try read(text) == ["bad.example", "worse.example"], "\(text)")
        }
        let rules = "#domain,#severity\nbad.example,suspend\nloud.example,silence\nfine.example,noop\n"
        #expect(try read(rules, name: "domain_blocks.csv") == ["bad.example"])
        for name in ["domain_allows.csv", "domains.csv", "do not block.csv"] {
            #expect(throws: BlogError.self, "\(name)") { try read("#domain\ngood.example\n", name: name) }
        }
        for text in ["eve@b.example\n", "Account address,Domain\neve,b.example\n"] {
            #expect(throws: BlogError.self, "\(text)") { try read(text) }
        }
    }

    @Test("a spreadsheet document is refused with the advice to save it as CSV")
    func spreadsheets() {
        let old = #expect(throws: BlogError.self) {
            try read([0xD0, 0xCF, 0x11, 0xE0, 0xA1, 0xB1, 0x1A, 0xE1], named: "a.xls")
        }
        #expect(old?.description.contains("save it as CSV") == true)
        let xml = "<?xml version=\"1.0\"?><Workbook xmlns=\"urn:schemas-microsoft-com:office:spreadsheet\">"
        expectRefusal(xml, named: "a.xml", "save it as CSV")
    }
}
