import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

extension PictureService {
    /// The number of bytes of all pictures, and of those of the user who has most.
    package var totalUsage: (all: Int, largest: Int) {
        let usage = index.read { $0.media.usageByOwner }
        let people = usage.filter { $0.key.isPerson }
        return (usage.values.reduce(0) { $0 + $1.bytes }, people.values.map(\.bytes).max() ?? 0)
    }

    /// The users with pictures, those with the most bytes first.
    package func pictureUsage() -> [(name: AccountName, usage: PictureUsage)] {
        Self.sorted(
            index.read { $0.media.usageByOwner }.filter { $0.key.isPerson })
    }

    /// The pictures in previews of links.
    package var previewUsage: PictureUsage { pictureUsage(of: PreviewCard.owner) }

    package func pictureUsage(of name: AccountName) -> PictureUsage {
        index.read { $0.media.usage(of: name) }
    }

    /// The same list, for programs without an index.
    package func countPictures() async throws -> [(name: AccountName, usage: PictureUsage)] {
        var usage: [AccountName: PictureUsage] = [:]
        var pages = PageReader(PictureRecord.template, from: BlogSpaces.media, of: server)
        while let tuples = try await pages.next() {
            for record in tuples.compactMap({ PictureRecord($0.tuple.fields) }) {
                usage[record.owner, default: PictureUsage()] += record
            }
        }
        return Self.sorted(usage)
    }

    private static func sorted(_ usage: [AccountName: PictureUsage]) -> [(name: AccountName, usage: PictureUsage)] {
        usage.map { (name: $0.key, usage: $0.value) }.sorted { ($1.usage.bytes, $0.name) < ($0.usage.bytes, $1.name) }
    }
}
