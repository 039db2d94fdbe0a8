import Foundation
import WebResources

/// The invented people, groups and posts of a new demo. Their files are in `Sources/Social/WebResources`.
struct DemoSample: Sendable {
    struct Person: Decodable, Sendable {
        var user: String
        var displayName: String
        var bio: String
        var follows: [String]
    }

    struct Post: Decodable, Sendable {
        var user: String
        /// The post's age when the sample is written, or nil for a new post.
        var minutesAgo: UInt64?
        var message: String
        /// The language of the message as a short code, or nil for English.
        var language: String?
        var picture: Picture?
        /// The name of an attached file.
        var pdf: String?
        var poll: [PollOption]?
        var event: Event?
        /// The users who like the post.
        var likes: [String]?
        var replies: [Post]?
    }

    /// A picture that `script/support/sample_pictures.py` draws.
    struct Picture: Decodable, Sendable {
        var file: String
        var description: String
    }

    struct PollOption: Decodable, Sendable {
        var option: String
        var voters: [String]
    }

    struct Event: Decodable, Sendable {
        var inDays: UInt64
        /// The hour of the start, in UTC.
        var hour: UInt64
        var isWeekly: Bool
        var place: String
        var coming, maybe, notComing: [String]
    }

    struct Message: Decodable, Sendable {
        var user: String
        var text: String
    }

    struct Group: Decodable, Sendable {
        var title: String
        var description: String
        var isOpen: Bool
        var owner: String
        var members: [String]
        var threads: [Post]
        /// The messages between some members and the guest, from the oldest to the newest.
        var conversation: [Message]?
    }

    let people: [Person]
    let groups: [Group]
    /// The first posts of the threads, from the oldest to the newest.
    let threads: [Post]

    init() throws {
        people = try JSONDecoder().decode([Person].self, from: Data(Self.file("sample-people.json")))
        groups = try JSONDecoder().decode([Group].self, from: Data(Self.file("sample-groups.json")))
        threads = try JSONDecoder().decode([Post].self, from: Data(Self.file("sample-posts.json")))
    }

    static func file(_ name: String) -> [UInt8] {
        guard let file = web_resource(name)?.pointee else {
            preconditionFailure("\(name) is not in Sources/Social/WebResources/assets.c")
        }
        return Array(UnsafeBufferPointer(start: file.bytes, count: file.count))
    }
}
