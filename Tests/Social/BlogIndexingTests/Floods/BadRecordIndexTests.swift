@testable import BlogIndexing
@testable import BlogModel
import ByteCoding
@testable import IndexFixtures
import TestIDs
import Testing
@testable import TupleSpace

@Suite("Bad records in the index")
struct BadRecordIndexTests {
    private static let long = Value.string(String(repeating: "x", count: 900_000))

    @Test("are left out and reported, but still restrict", arguments: [false, true])
    func oversized(isLoaded: Bool) throws {
        var index = FedIndex()
        let (post, leftOut) = (index.post("hello", by: "bob"), LeftOutRecords { _ in })
        index.state.leftOut = leftOut
        var details = PostDetails()
        (details.language, details.warning, details.replyPolicy) = (Self.long.text, "spoiler", .nobody)
        let facts: [Fact] = [
            .details(by: "bob", post: post, details),
            .record(PersonalRecord(.note, by: "bob", [.name("ann"), Self.long])),
            .record(PersonalRecord(.preferences, by: "bob", [.map(["hides-follows": .bool(true), "x": Self.long])])),
        ]
        let events = facts.map { index.event($0.fields, in: $0.space) }
        if isLoaded {
            var loader = IndexLoader(index.state)
            for event in events {
                var writer = ByteWriter()
                event.tuple.tuple.encode(into: &writer)
                writer.bytes.withUnsafeBytes { loader.add(event.tuple.id, EncodedFields($0), in: event.space) }
            }
            _ = loader.finish()
        } else {
            index.apply(events)
        }
        let kept = try #require(index.state.details(of: post))
        #expect(kept.language?.count == nil && kept.warning == "spoiler" && kept.replyPolicy == .nobody)
        #expect(index.state.preferences(of: "bob").hidesFollows && index.state.personal["bob"]?.notes.isEmpty == true)
        #expect(leftOut.all.map(\.kind) == ["details", "note"])
        index.apply(events.map { $0.turned(into: .take) })
        #expect(index.state.details(of: post) == nil && index.state.personal["bob"] == nil)
    }

    @Test("of any kind, with any value in any field, come and go")
    func oddValues() {
        var index = FedIndex()
        let post = index.post("@ann", by: "bob")
        let plain: [Value] = [.null, .int(0), .int(-1), .int(.max), .int(.min), .string(""), .string("@"), .id(post)]
        let keys = ["days", "end", "id", "notify-since", "muted-until", "seal", "width", "height", "last"].sorted()
        let maps = plain.map { value in Value.map(keys.map { .init(key: $0, value: value) }) }
        let odd =
            plain + maps + plain.map { .list([$0, $0]) } + maps.map { .map(["images": .list([$0]), "poll": $0]) }
        for (fields, space) in RecordSamples(owner: "bob", other: "ann", post: post, author: "bob", number: 1).all {
            for column in 2..<fields.count {
                for value in odd {
                    var fields = fields
                    fields[column] = value
                    let event = index.event(fields, in: space)
                    index.apply([event, event.turned(into: .replace), event.turned(into: .take)])
                    #expect(index.state.facts[event.tuple.id] == nil)
                }
            }
        }
    }
}
