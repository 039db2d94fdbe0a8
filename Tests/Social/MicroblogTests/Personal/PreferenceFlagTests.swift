@testable import BlogModel
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("The table of preferences")
struct PreferenceFlagTests {
    @Test("Each flag is stored under its own key, and changes no other", arguments: Preferences.flags.indices)
    func stored(index: Int) {
        let flag = Preferences.flags[index]
        var changed = Preferences()
        changed[flag].toggle()
        var read = Preferences()
        for record in changed.records(by: "bob") { read.read(record.values[0].entries ?? [], of: record.kind) }
        #expect(read == changed)
        #expect(Preferences.flags.filter { read[$0] != $0.defaultValue }.map(\.storedKey) == [flag.storedKey])
        #expect(Preferences.flags.count { $0.parameter == flag.parameter || $0.exportKey == flag.exportKey } == 1)
    }

    @Test(
        "A change keeps the entries of a later release",
        arguments: [PersonalRecord.Kind.preferences, .furtherPreferences])
    func unknownEntries(kind: PersonalRecord.Kind) async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await blog.database.commit(
                BlogTransaction([PersonalRecord(kind, by: "bob", [.map(["later": .int(7)])]).written]))
            // An import begins with the defaults.
            var new = Preferences()
            new.hidesFollows = true
            new.showsMedia = false
            try await blog.accounts.set(new, as: bob)
            let stored = try await blog.database.readAll(kind.template(by: "bob"), from: kind.space)
            #expect(stored.map { $0.tuple.fields.last?.entries?["later"] } == [.int(7)])
            #expect(stored.first?.tuple.fields.last?.entries?.count == 2)
        }
    }
}
