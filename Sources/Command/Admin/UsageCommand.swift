import CommandArguments
import Microblog
import PluralNouns
import TupleJSON

struct UsageCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "usage", abstract: "Show how much storage each user takes on every server.",
        discussion: """
              starling admin usage
              starling admin usage --json
              starling admin usage --delete-tuples mallory

            Pictures and posts are on the disks of all servers, and other tuples in their memory. Admins delete pictures that \
            nobody needs on the page /admin/storage, which also shows the free space. The pictures of starling-server are in previews of links.
            """)

    @OptionGroup var connection: ConnectionOptions
    @Option(
        help: ArgumentHelp(
            "Delete all tuples that this user wrote to spaces without a policy. Posts stay.", valueName: "name"))
    var deleteTuples: AccountName?
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        if let deleteTuples { return try await delete(deleteTuples) }
        let (pictures, tuples) = try await OperatorStore.use(connection, duringUpgrade: true) { microblog in
            (try await microblog.pictures.countPictures(), try await microblog.site.tupleUsage())
        }
        let others = tuples.keys.filter { name in !pictures.contains { $0.name == name } }.sorted()
        let people = pictures + others.map { (name: $0, usage: PictureUsage()) }
        guard json else {
            var table = Table(("NAME", .left), ("PICTURES", .right), ("MB", .right), ("TUPLES MB", .right))
            for (name, usage) in people {
                table.add(
                    name.text, String(usage.count), String(PictureUsage.megabytes(usage.bytes)),
                    String(PictureUsage.megabytes(tuples[name] ?? 0)))
            }
            return table.lines.forEach { Terminal.line($0) }
        }
        let items = people.map { name, usage in
            [
                "name": .name(name), "pictures": ["count": .count(usage.count), "bytes": .count(usage.bytes)],
                "tuples": ["bytes": .count(tuples[name] ?? 0)],
            ] as JSON
        }
        Terminal.json(["people": .array(items)])
    }

    private func delete(_ name: AccountName) async throws {
        let count = try await OperatorStore.use(connection, duringUpgrade: true) {
            try await $0.site.deleteTuples(of: name)
        }
        if json { return Terminal.json(["deleted": .count(Int(clamping: count))]) }
        Terminal.line("\(count, "tuple") of \(name) \(Plural.form(for: count, "is", "are")) deleted")
    }
}
