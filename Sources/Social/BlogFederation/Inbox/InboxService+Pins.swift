import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import Sodium
import TupleSpace

/// The posts that remote users have pinned.
extension InboxService {
    /// There are no steps if the post is unknown or somebody else's.
    func steps(toPin uri: String, _ isSet: Bool, by name: AccountName) -> [Transaction.Step] {
        guard let post = federation.post(uri: uri), post.author == name.text,
            !isSet || index.read({ $0.personal.pins(of: name).count }) < FederationLimits.pins
        else { return [] }
        let mark = Self.recentChange(ofPin: post.id)
        return Self.steps(toPin: post.id, isSet, by: name) + [
            .takeIfAny(space: FederationSpaces.marks, .init(FederationMark.template(mark))),
            .write(
                FederationMark.fields(digest: .bytes(mark)), to: FederationSpaces.marks,
                lease: .milliseconds(FederationLimits.cacheMilliseconds)),
        ]
    }

    /// Stores a fetched list of pinned posts instead of the former one.
    /// - Parameter notes: the one that was pinned first comes first.
    package func store(pinned notes: [FetchedNote], by person: RemotePerson) async throws {
        let name = AccountName(federation.identify(person).name)
        var new = try await store(notes).compactMap { $0 }
        // Posts for followers cannot be fetched.
        let old = index.read { state in
            state.personal.pins(of: name).keys.filter { state.audiences.isForAll($0) || !state.isPresent($0) }
        }
        // The list may come from a cache, and be older than an `Add` or `Remove`.
        for post in Set(old).symmetricDifference(new) {
            let mark = FederationMark.template(Self.recentChange(ofPin: post))
            guard try await server.count(mark, in: FederationSpaces.marks, consistency: .local).count > 0 else {
                continue
            }
            if old.contains(post) { new.append(post) } else { new.removeAll { $0 == post } }
        }
        guard Set(old) != Set(new) else { return }
        let steps =
            old.flatMap { Self.steps(toPin: $0, false, by: name) }
            + new.flatMap { Self.steps(toPin: $0, true, by: name) }
        try await database.commit(BlogTransaction(steps, federating: .nothing))
    }

    private static func recentChange(ofPin post: TupleID) -> [UInt8] { SHA256.hash("pin \(post)") }

    private static func steps(toPin post: TupleID, _ isSet: Bool, by name: AccountName) -> [Transaction.Step] {
        let pin = PersonalRecord.pin(by: name, post: .id(post))
        return [.takeIfAny(space: pin.kind.space, .init(pin.template))] + (isSet ? [pin.written] : [])
    }
}
