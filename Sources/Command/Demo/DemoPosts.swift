import Microblog
import TupleSpace

/// The posts that a demo loads.
struct DemoPosts {
    /// The directory of the fortunes to load, too; nil for none.
    let fortunes: String?

    func fortuneLoader(_ store: any TupleStore) throws(CLIError) -> FortuneLoader? {
        guard let fortunes else { return nil }
        return try FortuneLoader(directory: UserDirectories.expanded(fortunes), store: store)
    }

    /// Writes the posts of the invented people, unless an earlier run has written them.
    /// - Returns: the number of new posts.
    func loadSamples(_ store: any TupleStore) async throws -> Int {
        do {
            return try await SamplePost.writeAll(to: store)
        } catch let failure as Failure where failure.code == .notAllowed {
            // This demo has accounts, so nobody can post for others.
            return 0
        }
    }
}
