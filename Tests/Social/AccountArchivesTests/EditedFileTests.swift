@testable import AccountArchives
import Federation
import Microblog
import Testing
import TupleJSON

@Suite("Exported files that people have edited")
struct EditedFileTests {
    private func read(_ text: String) throws -> (export: AccountExport, reported: [String]) {
        var reader = AccountFileReader(address: "https://starling.example")
        try reader.add(Array(text.utf8))
        try reader.endPart(fileName: "a.json")
        return (reader.export, reader.leftOut.reasons.flatMap(\.examples))
    }

    @Test("may have keys and choices in any case")
    func capitals() throws {
        let file = try read(
            #"{"Posts":[{"Message":"x","Visibility":"Direct","sensitive":"TRUE","time":"2026-03-04 10:00:00Z"}]}"#)
        #expect(file.export.posts.map(\.visibility) == [.direct] && file.reported.isEmpty)
        #expect(file.export.posts.first?.details.isSensitive == true)
    }

    @Test(
        "lose a post that is not understood, and say why",
        arguments: [
            (#""visiblity":"direct""#, "visiblity"), (#""audience":["bob"]"#, "audience"),
            (#""visibility":"public","local_only":true"#, "local_only"), (#""replies":"few""#, "replies"),
            (#""time":"2026/03/04 10:00""#, "time"), (#""images":["a.png"]"#, "images"),
        ])
    func posts(_ members: String, _ key: String) throws {
        let file = try read(#"{"posts":[{"message":"x",\#(members)}]}"#)
        #expect(file.export.posts.isEmpty && file.reported.first?.hasPrefix("posts 1, \(key)") == true)
    }

    @Test(
        "are refused if a visibility is unclear",
        arguments: [
            #"{"posts":[{"message":"x","visibility":"public","Visibility":"direct"}]}"#,
            #"{"posts":[{"message":"x","visibility":null}]}"#, #"{"posts":[{"message":"x"}],"visibility":"direct"}"#,
        ])
    func unclear(_ text: String) {
        let error = #expect(throws: BlogError.self) { try read(text) }
        #expect(error?.description.contains("visibility") == true)
    }

    @Test("may have unknown keys, which are reported")
    func unknownKeys() throws {
        let file = try read(#"{"posts":[{"message":"x","visibility":"public","mood":1}],"blocks":["eve"],"bio":"x"}"#)
        #expect(file.export.posts.count == 1 && file.reported == ["posts 1, mood", "blocks", "bio"])
    }

    @Test(
        "lose a filter with an unreadable value",
        arguments: [#""action":"drop""#, #""expires_at":"soon""#, #""context":["all"]"#])
    func filters(_ member: String) throws {
        let file = try read(#"{"custom_filters":[{"title":"x",\#(member)}]}"#)
        #expect(file.export.personal.filters.isEmpty && file.reported.count == 1)
    }

    @Test(
        "get the narrower value for an unreadable preference",
        arguments: [
            #"{"posts":[],"preferences":{"approve_followers":"sure","indexable":"never"}}"#,
            #"{"manuallyApprovesFollowers":"sure","indexable":"never","preferredUsername":"ann"}"#,
        ])
    func preferences(_ text: String) throws {
        let file = try read(text)
        let preferences = file.export.personal.preferences
        #expect(preferences.approvesFollowers && !preferences.isIndexable && file.reported.count == 2)
    }

    @Test("report nothing if they are unchanged, and keep their site within an archive")
    func unchanged() throws {
        var export = AccountExport()
        export.site = "old.example"
        export.posts = [.init(time: .epoch, topic: "tea", message: "x")]
        export.limit(to: .members())
        export.personal.lists = [.init(title: "Choir", people: ["bob"])]
        export.personal.filters = [.init(title: "x", places: [.home], words: [.init(text: "y", isWhole: true)])]
        export.personal.collections = [.init(name: "Bakers")]
        export.personal.notes = [.init(user: "bob", text: "z")]
        let file = try read(String(decoding: export.json(of: "ann").bytes, as: UTF8.self))
        var archive = AccountExport()
        archive.add(file.export)
        #expect(archive == export && file.reported.isEmpty)
    }
}
