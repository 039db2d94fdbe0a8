import Localization
import Semaphores
import Synchronization

/// Bounds the memory of exports and imports. Both hold all posts of an account, which only the disk limits otherwise.
final class ExportMemory: Sendable {
    /// Exports have turns of their own, so that no page waits for one. The number of connections bounds the queue.
    let turns = FairSemaphore(permits: 1, queueLimit: nil, longestHold: .seconds(60))
    /// The estimated size of one export.
    let limit: Int
    /// Somebody may begin again before the server has noticed that they left.
    private static let importsPerPerson = 2
    private let imports = Mutex<[AccountName: Int]>([:])

    init(limit: Int) { self.limit = limit }

    func check(bytes: Int) throws(BlogError) {
        guard bytes > limit else { return }
        throw BlogError(
            .invalid,
            "Your data needs more than the \(limit >> 20) MiB that this server has for an export or import. Ask an admin to give it more memory."
        )
    }

    /// Call `endImport` afterwards, unless this throws.
    func beginImport(by name: AccountName) throws(BlogError) {
        let isAdmitted = imports.withLock { imports in
            guard imports[name, default: 0] < Self.importsPerPerson else { return false }
            imports[name, default: 0] += 1
            return true
        }
        guard isAdmitted else {
            throw BlogError(.notReady, "Another archive of yours is being imported. Wait until that is done.")
        }
    }

    func endImport(by name: AccountName) { imports.withLock { $0[name] = $0[name].flatMap { $0 > 1 ? $0 - 1 : nil } } }
}
