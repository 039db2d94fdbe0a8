import TestIDs
import Testing
import TupleSpace

@testable import BlogModel

@Suite("The tuples of posts")
struct PostTupleTests {
    private static let topics = ["tea", "!0123456789abcdef", GroupID.everybody.topic]

    /// Each combination of stored flags that a release has written. Remote posts list their people unsorted.
    private static let maps: [Value] = Visibility.allCases.flatMap { visibility in
        [(false, false), (true, false), (true, true)].flatMap { isLocal, isAtHome in
            [false, true].map { hasPeople in
                Value.map([
                    "visibility": visibility == .public ? nil : .string(visibility.rawValue),
                    "local": isLocal ? .bool(true) : nil, "home": isAtHome ? .bool(true) : nil,
                    "audience": hasPeople ? .list([.string("zoe"), .string("bea@b.example")]) : nil,
                    "shared": visibility == .private ? .bool(true) : nil,
                    "addressees": visibility == .private && hasPeople ? .list([.string("bo@b.example")]) : nil,
                    "warning": .string("spiders"),
                ])
            }
        }
    }

    private func post(in topic: String = "tea", _ map: Value) throws -> Post {
        try #require(Post(full: [.string("ann"), .string(topic), .string("hi"), .int(0), map], TupleID(7)))
    }

    @Test("A post encodes to the fields that it was read from, also once its topic is private", arguments: topics)
    func roundTrip(topic: String) throws {
        for map in Self.maps {
            var post = try post(in: topic, map)
            let fields: [Value] = [.string("ann"), .string(topic), .string("hi"), .int(0), map]
            #expect(post.fields == fields)
            guard !post.topic.isGroup else { continue }
            post.limitToTopic()
            #expect(post.audience.privateTopic == "tea" && post.fields == fields)
        }
    }

    @Test("The stored flags give one of the five audiences")
    func audiences() throws {
        let unlisted = Value.map(["visibility": .string("unlisted"), "local": .bool(true)])
        let direct = Value.map(["visibility": .string("direct"), "audience": .list([.string("bob")])])
        #expect(try post(.map([:])).audience == .public())
        #expect(try post(unlisted).audience == .members(isListed: false))
        #expect(try post(in: Self.topics[2], unlisted).audience == .members(isListed: false, isInGroup: true))
        #expect(
            try post(in: Self.topics[1], unlisted).audience
                == .group(PostTopic(Self.topics[1]), otherwise: .members(isListed: false)))
        #expect(try post(.map(["visibility": .string("private")])).audience == .followers())
        #expect(try post(direct).audience == .people(.init(["bob"])))
        // Only servers write the posts of groups.
        #expect(try post(in: Self.topics[1], .map([:])).group == nil)
    }

    @Test("Only a public post whose text every client may have is plain, and it never becomes plain again")
    func form() throws {
        func new(for choice: Audience, _ details: PostDetails = PostDetails(), isImported: Bool = false) throws -> Post
        {
            let destination = try Destination(AudienceSigns(by: "ann", choosing: choice))
            return Post(by: "ann", to: destination, saying: "hi", details, isImported: isImported)
        }
        var warned = PostDetails()
        warned.warning = "spiders"
        for choice in [Audience.public(isListed: false), .members(), .followers(), .people()] {
            #expect(try !new(for: choice).isPlain)
        }
        #expect(try !new(for: .public(), warned).isPlain && !new(for: .public(), isImported: true).isPlain)
        var post = try new(for: .public())
        #expect(post.isPlain && post.fields.count == 3)
        for details in [warned, PostDetails()] {
            post.revise(details, naming: [])
            #expect(post.space == BlogSpaces.limited)
        }
    }

    @Test("An earlier version keeps the flags that releases up to 0.5.0 stored with it")
    func version() throws {
        let flags = Value.map(["local": .bool(true), "home": .bool(true)])
        let fields: [Value] = [.string("edit"), .string("ann"), .id(TupleID(7)), .string("hi"), flags]
        #expect(try post(flags).stepToKeepVersion == .write(fields, to: BlogSpaces.relations))
    }

    @Test("Each flag of a reader's state has a bit of its own, and leaves room for the caches' own bits")
    func readerState() {
        var (state, keys) = (ReaderState(), Set<UInt32>())
        for flag in ReaderState.Flag.allCases {
            state[flag] = true
            #expect(keys.insert(state.bits).inserted && state.bits < 1 << 31)
            #expect(ReaderState.Flag.allCases.filter { state[$0] } == [flag])
            state[flag] = false
        }
    }
}
