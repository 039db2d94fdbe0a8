import BlogIndexing
import BlogModel
import BlogStore
import Federation
import Localization
import TupleSpace

/// The information that a user needs while moving to or from this instance.
package struct MovingState: Equatable, Sendable {
    package struct Alias: Equatable, Sendable {
        /// The full name, such as `ada@old.example`.
        package var name: AccountName
        /// The number of remote followers who have arrived since the alias was added.
        package var arrived: Int
    }

    /// The remote accounts that may move here.
    package var aliases: [Alias] = []
    /// The account to which the person has moved.
    package var successor: AccountName?
    /// The id of that account.
    package var successorID: String?
}

/// Moves accounts to and from this instance.
extension FederationService {
    package func moving(of name: AccountName) -> MovingState {
        index.read { state in
            let followers = state.followers[name] ?? [:]
            var moving = MovingState()
            moving.aliases = state.moves.aliases(of: name).map { alias in
                .init(name: alias.name, arrived: followers.count { $0.value > alias.tuple && $0.key.isRemote })
            }
            let successor = state.moves.successorRecord(of: name)
            moving.successor = successor?[.handle].name
            moving.successorID = successor?[.actor].text
            return moving
        }
    }

    /// The id of the account to which a local user has moved. Each document of a person needs it, so this does not look
    /// at the followers.
    package func successorID(of name: AccountName) -> String? {
        index.read { $0.moves.successorRecord(of: name)?[.actor].text }
    }

    /// Lets a remote account move here. Its owner then starts the move there.
    /// - Parameter text: the full name or URL of the old account, as people copy it.
    package func addAlias(_ text: String, as user: SignedInUser) async throws {
        let person = try await person(at: text, for: user)
        let known = index.read { $0.moves.aliases(of: user.name) }
        guard known.count < BlogLimits.aliases || known.contains(where: { $0.account == person.id }) else {
            throw BlogError(.tooMany, "You already named \(BlogLimits.aliases) other accounts, the most you can.")
        }
        try await database.set(Self.record(.alias, of: user.name, person), true, as: user)
    }

    package func removeAlias(_ name: AccountName, as user: SignedInUser) async throws {
        let template = PersonalRecord.Kind.alias.template(by: user.name, about: .name(name))
        try await database.commit(
            BlogTransaction(
                as: user, [.takeIfAny(space: PersonalRecord.Kind.alias.space, .init(template))], federating: .nothing))
    }

    /// Asks all followers' instances to follow the new account instead. The new account must already name this one.
    package func move(to text: String, as user: SignedInUser) async throws {
        var person = try await person(at: text, for: user)
        guard let site = index.read(\.federation.site) else { throw Self.noAccount }
        let own = site.person(user.name.text)
        if !person.aliases.contains(own) {
            // The alias may be only some seconds old.
            _ = await memory.finder?.find(.url(person.id))
            person = self.person(id: person.id) ?? person
        }
        guard person.aliases.contains(own) else {
            let (new, old) = ("@\(person.handle)", "@\(user.name)@\(site.accountDomain)")
            throw BlogError(.notAllowed, "\(new) does not name this account yet. Add \(old) there as an alias first.")
        }
        let record = Self.record(.successor, of: user.name, person)
        var transaction = try BlogTransaction(for: user, atLeast: .user)
        transaction.add(.takeIfAny(space: record.kind.space, .init(record.template(ignoring: .handle, .actor))))
        let written = transaction.add(record.written)
        transaction.federate(.move(written))
        // The instances of people who block the user can then block the new account, too.
        let blocks = try await database.readAll(FactKind.block.template(about: .name(user.name)), from: BlogSpaces.own)
        var notice = OutboxEntry(.move, by: user.name.text, isByServer: true)
        notice.to = blocks.compactMap(OwnedLayout.owner).filter(\.isRemote).prefix(BlogLimits.follows).map(\.text)
        if !notice.to.isEmpty { transaction.add(notice.step(object: written.id)) }
        try await database.commit(transaction)
    }

    /// The profile no longer leads to the new account. The followers who have left stay there.
    package func cancelMove(as user: SignedInUser) async throws {
        let template = PersonalRecord.Kind.successor.template(by: user.name)
        do {
            try await database.commit(
                BlogTransaction(
                    for: user, atLeast: .user, [.take(space: PersonalRecord.Kind.successor.space, .init(template))],
                    federating: .changeProfile(of: user.name, nil)))
        } catch let failure as Failure where failure.code == .statementFailed {
            // The user has not moved.
        }
    }

    private static func record(
        _ kind: PersonalRecord.Kind, of name: AccountName, _ person: RemotePerson
    ) -> PersonalRecord {
        PersonalRecord(kind, by: name, [.handle: .string(person.handle), .actor: .string(person.id)])
    }

    private static let noAccount = BlogError(
        .invalid, "Enter the full name of your other account, such as @ada@old.example.")

    private func person(at text: String, for user: SignedInUser) async throws -> RemotePerson {
        guard case .person(let name)? = try await find(text, by: user), let person = person(name) else {
            throw Self.noAccount
        }
        return person
    }

    // MARK: - Lists of people who are followed

    /// The user name of a local user whom a file from another instance lists by full name.
    package func localName(of name: AccountName) -> AccountName? {
        guard let host = name.host?.lowercased(), ownAddress?.owns(host) == true else { return nil }
        return AccountName(name.text.dropLast(host.count + 1))
    }

    /// Adds the steps by which a local user follows a new account instead of the old one.
    package static func addSteps(
        toMove follower: AccountName, from old: AccountName, to new: AccountName, _ transaction: inout BlogTransaction,
        in state: BlogIndex.State
    ) {
        let former = Fact.follow(by: follower, old)
        let taken = transaction.add(.take(space: former.space, .init(former.template)))
        if old.isRemote {
            transaction.add(RemoteFollow.removal(of: old, by: follower))
            var undo = OutboxEntry(.undoFollow, by: follower.text, isByServer: true)
            undo.to = [old.text]
            transaction.add(undo.step(object: taken.id))
        }
        let isKnown = state.followers.contains(follower, of: new) || state.requests.hasAsked(follower, toFollow: new)
        guard follower != new, !isKnown, !state.blocks.areApartOrHostBlocked(follower, new) else { return }
        let follow = Fact.follow(by: follower, new)
        let written = transaction.add(.write(follow.fields, to: follow.space))
        if new.isRemote {
            var entry = OutboxEntry(.follow, by: follower.text, isByServer: true)
            entry.to = [new.text]
            transaction.add(entry.step(object: written.id))
        }
        guard let personal = state.personal[follower] else { return }
        if let options = personal.followOptions[old]?.followOptions {
            let template = PersonalRecord.Kind.followOptions.template(by: follower, about: .name(new))
            transaction.add(.takeIfAny(space: BlogSpaces.own, .init(template)))
            transaction.add(options.record(of: new, by: follower, notifiesSince: nil).written)
        }
        for list in personal.members.filter({ $0.value[old] != nil }).keys.sorted() {
            let members = [old, new].map { PersonalRecord.member($0, of: list, by: follower) }
            transaction.add(.takeIfAny(space: BlogSpaces.own, .init(members[0].template)))
            transaction.add(members[1].written)
        }
    }
}
