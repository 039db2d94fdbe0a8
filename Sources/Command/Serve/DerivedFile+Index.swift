import BlogIndexing
import Cluster
import Microblog

extension DerivedFile {
    /// The file of the microblog's index.
    init(_ keeper: IndexKeeper) {
        self.init(
            spaces: IndexKeeper.spaces, reader: IndexKeeper.reader, open: { keeper.open(origin: $0, positions: $1) },
            resume: { keeper.resume(with: $0, $1) }, prepareForSnapshot: { keeper.prepareForSnapshot(at: $0) })
    }
}
