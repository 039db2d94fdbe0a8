import BlogModel
import ByteCoding
import Localization
import RecordCoding
import TupleSpace

/// Ends the links by which somebody who is put out could return under another name. This needs no index.
///
/// A group's own link is replaced. Only the digest of another invitation is stored, so nobody could be shown a new one: it just ends.
/// An invitation for one person stays.
struct GroupLinkReplacement: BlogService {
    enum Cause: Sendable {
        case removal(of: [AccountName], from: GroupID)
        /// The person is no longer on the site. The account has its new standing.
        case exclusion(of: Account)

        func excludes(_ name: AccountName) -> Bool {
            if case .exclusion(let person) = self { person.name == name } else { false }
        }
    }

    struct Change {
        /// The invitation's tuple.
        let former: [Value]
        let steps: [Transaction.Step]
    }

    let database: BlogDatabase

    /// Further owners find the new link on the group's page.
    private static let toldOwners = 10

    func changes(after cause: Cause) async throws -> [Change] {
        var (changes, known) = ([Change](), [GroupID: TopicState]())
        let all = try await server.readAllPages(
            Invitation.template(4), from: BlogSpaces.invitations, consistency: .linearizable)
        for stored in all {
            guard let link = Invitation(stored, clock), link.isShared, !link.isUsedUp else {
                continue
            }
            if case .removal(_, let id) = cause, !link.groups.contains(id) { continue }
            for id in link.groups where known[id] == nil { known[id] = try await database.topicState(id) }
            let groups = link.groups.compactMap { known[$0] }
            let steps = try await steps(for: link, to: groups, after: cause)
            guard !steps.isEmpty else { continue }
            // A link that is over only by a wrong clock would work again later.
            changes.append(
                Change(former: stored.tuple.fields, steps: clock.now < link.end ? steps : [removal(of: link)]))
        }
        return changes
    }

    private func steps(for link: Invitation, to groups: [TopicState], after cause: Cause)
        async throws -> [Transaction.Step]
    {
        let names: [AccountName]
        var heir: AccountName?
        switch cause {
        case .removal(let removed, _): (names, heir) = (removed, groups.first?.heir(after: removed.first))
        case .exclusion(let person):
            let mayHaveSignedUpByIt = !link.isForMembers && link.used > 0 && link.id < person.id
            guard mayHaveSignedUpByIt || groups.contains(where: { $0.isKnown(to: person.name) }) else { return [] }
            names = [person.name]
            // A suspended owner keeps the group.
            if person.standing != .suspended { heir = groups.first?.heir(after: person.name) }
        }
        let group = link.seed == nil ? nil : groups.first
        let owners = (group.map { $0.owners.sorted() + [heir].compactMap { $0 } } ?? []).filter { !names.contains($0) }
        // An invitation's maker hears of its end even if they were only removed from one of its groups.
        let maker = group != nil && names.contains(link.host) || cause.excludes(link.host) ? [] : [link.host]
        guard let host = try await firstActive(among: maker + owners) else {
            let admins = try await database.readAll(Account.activeAdmins, from: BlogSpaces.accounts)
            return end(of: link, asking: admins.compactMap { Account($0)?.name }.first { !cause.excludes($0) })
        }
        guard let group else {
            let news = Phrase(
                "An invitation of yours has ended, because somebody who may know it is no longer a member. Make a new one."
            )
            return end(of: link, asking: host.name) + notice(news, about: link.digest, to: [host.name])
        }
        // The new link ends when the old one would have, and lets newcomers in only if the old one did.
        var new = Invitation(linkTo: group.id, secret: try await database.currentSecret())
        (new.host, new.end, new.isForMembers) = (host.name, link.end, link.isForMembers || host.role < .moderator)
        let news = Phrase(
            "The group \(group.label.title) has a new link, because somebody who knew the old one is out. You find it on the group’s page."
        )
        return end(of: link, asking: host.name)
            + [.write(new.fields, to: BlogSpaces.invitations, lease: lease(of: link))]
            + notice(news, about: group.id.topic, to: Set(owners.prefix(Self.toldOwners) + [host.name]).sorted())
    }

    private func firstActive(among names: [AccountName]) async throws -> Account? {
        for name in names {
            if let account = try await database.currentAccount(name), account.standing == .active { return account }
        }
        return nil
    }

    /// - Parameter contact: the member whom people must ask for a new link.
    private func end(of link: Invitation, asking contact: AccountName?) -> [Transaction.Step] {
        guard let contact else { return [removal(of: link)] }
        let remains = ReplacedLink.fields(of: link, contact: contact)
        return [removal(of: link), .write(remains, to: ReplacedLink.layout.space, lease: lease(of: link))]
    }

    /// The digest alone finds it, because its count changes when somebody uses it.
    private func removal(of link: Invitation) -> Transaction.Step {
        .take(space: BlogSpaces.invitations, .init(Invitation.template(4, digest: link.digest)))
    }

    private func lease(of link: Invitation) -> Timeout {
        .lasting(min(link.end.since(clock.now), .days(Invitation.dayLimit)))
    }

    /// A later notice about the same subject replaces this one.
    private func notice(_ news: Phrase, about subject: String, to names: [AccountName]) -> [Transaction.Step] {
        var key = StableHash()
        Array(subject.utf8).withUnsafeBytes { key.mix($0) }
        // A stored key has 63 bits.
        return names.flatMap { AccountEvent.groupLink.steps(toTell: $0, key: TupleID(key.value >> 1), saying: news) }
    }
}
