import BlogModel
import BlogSignIn
import BlogStore
import RecordCoding
import TupleSpace

/// The memory and disk that users' tuples take. It is the same on every server.
extension SiteService {
    /// The number of bytes by user, for those who have at least a megabyte.
    /// - Parameter names: nil for everybody who has an account or a token.
    package func tupleUsage(of names: [AccountName]? = nil) async throws -> [AccountName: Int] {
        var rest = if let names { names[...] } else { try await everybody()[...] }
        var usage: [AccountName: Int] = [:]
        while !rest.isEmpty {
            let page = Array(rest.prefix(Limits.pageTuples))
            rest = rest.dropFirst(page.count)
            let (memory, disk) = (
                try await admin.memory(of: page.map(\.text)), try await admin.disk(of: page.map(\.text))
            )
            // Until posts have a limit of their own, both reports are that of the memory.
            let totals = disk.limit == memory.limit ? memory.users : zip(memory.users, disk.users).map(+)
            for (name, bytes) in zip(page, totals) where bytes >= 1_000_000 { usage[name] = Int(clamping: bytes) }
        }
        return usage
    }

    private func everybody() async throws -> [AccountName] {
        let accounts = try await server.readAllPages(Account.layout.template(), from: BlogSpaces.accounts)
        var names = Set(accounts.compactMap { Account.layout.row($0)?[.name].name })
        let tokens = try await admin.allTokens()
        names.formUnion(tokens.map { AccountName($0.user) })
        return names.sorted()
    }

    /// Deletes the tuples that a user wrote to their own spaces, and to spaces that belong to nobody. Posts and accounts stay.
    /// - Returns: the number of deleted tuples.
    package func deleteTuples(of name: AccountName) async throws -> UInt64 { try await admin.clear(name.text) }
}
