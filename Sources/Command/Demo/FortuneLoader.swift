import Foundation
import InputFiles
import Microblog
import PluralNouns
import StarlingClient
import TupleSpace

/// Posts Debian's fortunes. Each file becomes a topic, and each quotation a post; long ones become several numbered posts.
/// Another run adds only the missing posts.
struct FortuneLoader: Sendable {
    static let user = "fortune"
    /// The number of topics that are loaded at the same time. The posts of one topic keep the order of the file.
    private static let topicsAtOnce = 32

    struct Summary: Sendable {
        var topics = 0
        var quotations = 0
        /// The number of long quotations, and of the posts that they were split into.
        var split = 0
        var parts = 0
        /// The number of new posts, and of those that existed already.
        var posted = 0
        var present = 0
        /// Files and quotations that were not loaded, or not without changes, and the reasons.
        var refused: [String] = []
        var altered: [String] = []

        var posts: Int { posted + present }
    }

    private struct Topic: Sendable {
        var name: String
        var messages: [String]
    }

    let directory: String
    let store: any TupleStore
    private let topics: [Topic]
    private var found = Summary()

    init(directory: String, store: any TupleStore) throws(CLIError) {
        self.directory = directory
        self.store = store
        let names: [String]
        do {
            names = try FileManager.default.contentsOfDirectory(atPath: directory)
        } catch {
            throw CLIError(
                .failed,
                "there are no fortunes in \(directory). Debian's package fortunes has some, in /usr/share/games/fortunes."
            )
        }
        var topics: [Topic] = []
        var summary = Summary()
        for name in names.sorted() where FortuneFile.isFortuneFile(name) {
            var isDirectory: ObjCBool = false
            let path = "\(directory)/\(name)"
            guard FileManager.default.fileExists(atPath: path, isDirectory: &isDirectory), !isDirectory.boolValue else {
                continue
            }
            do throws(InputError) {
                // `FortuneFile` handles text that is not UTF-8.
                let bytes = InputText.plain(try InputFile.bytes(path, .fortunes))
                topics.append(Self.topic(FortuneFile(name: name, bytes: bytes), path, &summary))
            } catch {
                summary.refused.append(error.description)
            }
        }
        guard !topics.isEmpty else {
            throw CLIError(.failed, "there are no fortune files in \(directory)")
        }
        // Load the longest topics first: the load ends sooner, and the newest posts belong to many topics.
        self.topics = topics.sorted { $0.messages.count > $1.messages.count }
        found = summary
    }

    private static func topic(_ file: FortuneFile, _ path: String, _ summary: inout Summary) -> Topic {
        summary.altered += file.problems.map { "\(path), \($0)" }
        guard let problem = PostRules.problem(topic: file.topic) else {
            summary.topics += 1
            summary.quotations += file.quotations.count
            return Topic(name: file.topic, messages: messages(file, path, &summary))
        }
        summary.refused.append("\(path): \(file.quotations.count, "quotation"): \(problem)")
        return Topic(name: file.topic, messages: [])
    }

    private static func messages(_ file: FortuneFile, _ path: String, _ summary: inout Summary) -> [String] {
        let splitter = MessageSplitter()
        var messages: [String] = []
        for (index, quotation) in file.quotations.enumerated() {
            let parts = splitter.split(quotation)
            let problem = parts.lazy.compactMap { PostRules.problem(message: $0) }.first
            if let problem {
                summary.refused.append("\(path), quotation \(index + 1): \(problem)")
                continue
            }
            if parts.count > 1 {
                summary.split += 1
                summary.parts += parts.count
            }
            messages += parts
        }
        return messages
    }

    /// The number of posts that a complete load makes.
    var total: Int { topics.reduce(0) { $0 + $1.messages.count } }

    /// - Parameter progress: called now and then with the number of posts that exist, out of `total`.
    func load(progress: @escaping @Sendable (Int) -> Void) async throws -> Summary {
        let done = Counter()
        var summary = found
        try await withThrowingTaskGroup(of: (posted: Int, present: Int).self) { group in
            for (index, topic) in topics.enumerated() {
                if index >= Self.topicsAtOnce, let counts = try await group.next() { summary.add(counts) }
                group.addTask {
                    try await load(topic) { count in progress(done.add(count)) }
                }
            }
            for try await counts in group { summary.add(counts) }
        }
        return summary
    }

    private func load(
        _ topic: Topic, progress: @Sendable (Int) -> Void
    ) async throws -> (posted: Int, present: Int) {
        let blog = PostStore(store: store)
        var present = try await presentMessages(topic)
        var counts = (posted: 0, present: 0)
        for message in topic.messages {
            // A file may contain a quotation twice, so copies are counted.
            let key = Array(message.utf8)
            if let count = present[key], count > 0 {
                present[key] = count - 1
                counts.present += 1
            } else {
                try Task.checkCancellation()
                _ = try await blog.post(user: Self.user, topic: topic.name, message: message)
                counts.posted += 1
            }
            progress(1)
        }
        return counts
    }

    /// How many posts of the topic have each message.
    private func presentMessages(_ topic: Topic) async throws -> [[UInt8]: Int] {
        let template = Template([.literal(.string(Self.user)), .literal(.string(topic.name)), .type(.string)])
        var present: [[UInt8]: Int] = [:]
        var pages = PageReader(template, from: BlogSpaces.posts, of: store)
        while let tuples = try await pages.next() {
            for post in tuples.compactMap(Post.init) {
                present[Array(PostRules.plain(message: post.message).utf8), default: 0] += 1
            }
        }
        return present
    }
}

extension FortuneLoader.Summary {
    fileprivate mutating func add(_ counts: (posted: Int, present: Int)) {
        posted += counts.posted
        present += counts.present
    }

    /// The summary for people, one sentence per line.
    var lines: [String] {
        if posted == 0, present > 0, refused.isEmpty {
            return ["\(present == 1 ? "" : "all ")\(Figures.count(present, "post was", "posts were")) there already"]
        }
        var lines = [
            "\(Figures.count(posted, "post")) from \(Figures.count(quotations, "quotation")) under "
                + "\(Figures.count(topics, "topic"))"
                + (present > 0 ? " (\(Figures.grouped(present)) more were there already)" : ""),
            "\(Figures.count(split, "quotation")) too long for one post, so in \(Figures.count(parts, "numbered post"))",
        ]
        if !altered.isEmpty {
            lines.append(
                "\(Figures.count(altered.count, "line")) with characters replaced to be readable; the first: "
                    + "\(altered[0])"
            )
        }
        if !refused.isEmpty { lines.append("NOT loaded: \(refused.count)") }
        return lines + refused.prefix(10).map { "  " + $0 }
    }
}
