import Federation
import TupleSpace

/// The posts that remote users have pinned.
extension InboxService {
    /// There are no steps if the post is unknown or somebody else's.
    func steps(toPin uri: String, _ isSet: Bool, by name: AccountName) -> [Transaction.Step] {
        guard let post = federation.post(uri: uri), post.author == name.text,
            !isSet || index.read({ $0.personal[name]?.pins.count ?? 0 }) < FederationLimits.pins
        else { return [] }
        return Self.steps(toPin: post.id, isSet, by: name)
    }

    /// Stores a fetched list of pinned posts instead of the former one.
    /// - Parameter notes: the one that was pinned first comes first.
    package func store(pinned notes: [FetchedNote], by person: RemotePerson) async throws {
        let name = AccountName(federation.identify(person).name)
        let new = try await store(notes).compactMap { $0?.rawValue }
        // Posts for followers cannot be fetched.
        let old = index.read { state in (state.personal[name]?.pins ?? [:]).keys.filter(state.isForAll) }
        guard Set(old) != Set(new) else { return }
        let steps =
            old.flatMap { Self.steps(toPin: $0, false, by: name) }
            + new.flatMap { Self.steps(toPin: $0, true, by: name) }
        try await database.commit(BlogTransaction(steps, federating: .nothing))
    }

    private static func steps(toPin post: UInt64, _ isSet: Bool, by name: AccountName) -> [Transaction.Step] {
        let pin = PersonalRecord(.pin, by: name, [.id(post)])
        return [.takeIfAny(space: pin.kind.space, .init(pin.template))] + (isSet ? [pin.written] : [])
    }
}
