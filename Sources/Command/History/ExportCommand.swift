import CommandArguments
import Foundation
import Microblog
import StarlingClient
import TupleJSON
import TupleSpace

struct ExportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Export the posts of the space blog, as a line of JSON each.",
        discussion: """
              starling export > history.jsonl
              starling export --out history.jsonl

            A line is {"name": user, "event": "write", "message": the tuple as JSON text}, the format of the legacy \
            platform's recovery server. `starling import` reads it. To back up everything that a cluster stores, use \
            `starling operator snapshot save`.
            """)

    @Option(
        help: ArgumentHelp(
            "The file, which appears when it is complete, or a pipe. Default: standard output.", valueName: "file"))
    var out: String?
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let destination = try out.map { path throws(CLIError) in try OutputFile(path) }
        // The output includes the private topics that the user may read.
        if destination == nil { FileReaders.takeFromOthers() }
        let count = try await connection.withClient { client in
            let history = try await History(client)
            let bar = ProgressBar("exporting", total: history.total)
            var count = 0
            while let stored = try await history.next() {
                let line = ManifestLine(
                    name: Self.owner(stored.tuple), event: "write", message: PlainJSON.text(stored.tuple))
                if let destination { try destination.write(line.text + "\n") } else { Terminal.line(line.text) }
                count += 1
                bar.show(count)
            }
            bar.end()
            return count
        }
        try destination?.finish()
        guard let out, let destination else { return }
        let words = "\(Figures.count(count, "tuple")) in \(out)"
        // Standard output contains only the history if it is a pipe.
        destination.isStream ? Terminal.say(words) : Terminal.line(words)
    }

    private static func owner(_ tuple: Tuple) -> String {
        if case .string(let name)? = tuple.fields.first { name } else { "starling" }
    }
}

/// All tuples of the posts' space in the order of their ids. They may have any number of fields.
private final class History {
    private struct Source {
        var template: Template
        var page = Page(limit: Limits.pageTuples, order: .oldest)
        var tuples: ArraySlice<StoredTuple> = []
        var hasMore = true
    }

    private let client: StarlingClient
    private var sources: [Source] = []
    private(set) var total = 0

    init(_ client: StarlingClient) async throws(Failure) {
        self.client = client
        for fields in 1...Limits.fieldsPerTuple {
            let template = Template(Array(repeating: .any, count: fields))
            let count = try await client.count(template, in: BlogSpaces.posts).count
            guard count > 0 else { continue }
            total += Int(clamping: count)
            sources.append(Source(template: template))
        }
    }

    func next() async throws(Failure) -> StoredTuple? {
        for index in sources.indices where sources[index].tuples.isEmpty && sources[index].hasMore {
            let result = try await client.readOn(
                sources[index].template, from: BlogSpaces.posts, page: sources[index].page, consistency: .linearizable)
            sources[index].tuples = result.tuples[...]
            sources[index].hasMore = result.next != nil
            sources[index].page.after = result.next
        }
        let oldest = sources.indices.filter { !sources[$0].tuples.isEmpty }
            .min { sources[$0].tuples.first?.id.rawValue ?? 0 < sources[$1].tuples.first?.id.rawValue ?? 0 }
        return oldest.flatMap { sources[$0].tuples.popFirst() }
    }
}
