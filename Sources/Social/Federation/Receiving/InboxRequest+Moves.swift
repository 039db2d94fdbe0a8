/// Follows a person to a new account.
extension InboxRequest {
    mutating func move(_ person: RemotePerson, to successor: Successor, _ id: String) -> Step {
        var person = person
        person.successor = id
        return apply(.move(to: successor), by: person)
    }

    mutating func resume(
        successor: ActorResolver, of person: RemotePerson, _ result: FetchResult, _ known: some KnownState
    ) -> Step {
        var search = successor
        let step = search.resume(result)
        // Otherwise, anybody could send their followers to somebody who does not want them.
        if let new = search.candidate, !new.aliases.contains(person.id) { return finish(.answer(202)) }
        switch step {
        case .fetch(let wanted):
            stage = .successor(search, of: person)
            return fetch(wanted, known)
        case .found(let new):
            return known.refuses(new) ? finish(.answer(202)) : move(person, to: .remote(new), new.id)
        case .silence: return finish(.answer(503))
        case .nobody: return finish(.answer(202))
        }
    }
}
