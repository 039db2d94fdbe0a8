import BlogModel
import ByteCoding
import Localization
import RecordCoding
import TupleSpace

/// Ends the links by which somebody who is put out could return under another name. This needs no index.
///
/// A group's own link is replaced. Only the digest of another invitation is stored, so nobody could be shown a new one: it ends, or loses
/// the group. An invitation for one person stays.
struct GroupLinkReplacement: BlogService {
    enum Cause: Sendable {
        case removal(of: [AccountName], from: GroupID)
        /// The person is no longer on the site.
        case exclusion(of: Account)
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
            let steps = try await steps(for: link, stored.tuple.fields, to: groups, after: cause)
            guard !steps.isEmpty else { continue }
            // A link that is over only by a wrong clock would work again later.
            changes.append(
                Change(former: stored.tuple.fields, steps: clock.now < link.end ? steps : [removal(of: link)]))
        }
        return changes
    }

    private func steps(for link: Invitation, _ fields: [Value], to groups: [TopicState], after cause: Cause)
        async throws -> [Transaction.Step]
    {
        switch (cause, link.seed == nil ? nil : groups.first) {
        case (.removal(let names, _), let group?): return try await replacement(of: link, to: group, without: names)
        case (.removal(_, let id), nil):
            var rest = link
            rest.groups.removeAll { $0 == id }
            let title = groups.first { $0.id == id }?.label.title ?? ""
            let news = Phrase(
                "An invitation of yours no longer leads to the group \(title), because somebody was removed from it.")
            return [
                .take(space: BlogSpaces.invitations, .init(exactly: fields)),
                .write(rest.fields, to: BlogSpaces.invitations, lease: lease(of: link)),
            ] + notice(news, about: link.digest, to: link.isByOperator ? [] : [link.host])
        case (.exclusion(let person), let group):
            let mayHaveSignedUpByIt = !link.isForMembers && link.used > 0 && link.id < person.id
            guard mayHaveSignedUpByIt || groups.contains(where: { $0.isKnown(to: person.name) }) else { return [] }
            if let group { return try await replacement(of: link, to: group, without: [person.name]) }
            // The person's own invitations end with their other credentials.
            guard link.host != person.name else { return [] }
            let news = Phrase(
                "An invitation of yours has ended, because somebody who may know it is no longer a member. Make a new one."
            )
            guard try await database.currentAccount(link.host) != nil else { return [removal(of: link)] }
            return [removal(of: link), remains(of: link, contact: link.host)]
                + notice(news, about: link.digest, to: [link.host])
        }
    }

    /// The new link ends when the old one would have, and lets newcomers in only if the old one did.
    private func replacement(of link: Invitation, to group: TopicState, without names: [AccountName]) async throws
        -> [Transaction.Step]
    {
        let owners = (group.owners.sorted() + [group.heir(after: names.first)].compactMap { $0 })
            .filter { !names.contains($0) }
        var host: Account?
        for name in (names.contains(link.host) ? [] : [link.host]) + owners where host?.standing != .active {
            host = try await database.currentAccount(name)
        }
        guard let host, host.standing == .active else { return [removal(of: link)] }
        var new = Invitation(linkTo: group.id, secret: try await database.currentSecret())
        (new.host, new.end, new.isForMembers) = (host.name, link.end, link.isForMembers || host.role < .moderator)
        let news = Phrase(
            "The group \(group.label.title) has a new link, because somebody who knew the old one is out. You find it on the group’s page."
        )
        let told = Set(owners.prefix(Self.toldOwners) + [host.name]).sorted()
        return [
            removal(of: link), remains(of: link, contact: host.name),
            .write(new.fields, to: BlogSpaces.invitations, lease: lease(of: link)),
        ] + notice(news, about: group.id.topic, to: told)
    }

    /// The digest alone finds it, because its count changes when somebody uses it.
    private func removal(of link: Invitation) -> Transaction.Step {
        .take(space: BlogSpaces.invitations, .init(Invitation.template(4, digest: link.digest)))
    }

    private func remains(of link: Invitation, contact: AccountName) -> Transaction.Step {
        .write(ReplacedLink.fields(of: link, contact: contact), to: ReplacedLink.layout.space, lease: lease(of: link))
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
