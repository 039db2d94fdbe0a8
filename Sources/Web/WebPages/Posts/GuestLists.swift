import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The people who gave each answer to an event, and the button that reminds the others.
package struct GuestLists: Encodable, Sendable {
    fileprivate struct Person: Encodable, Sendable {
        var name: String
        var handle: String?
        var url: String
    }

    fileprivate struct Answer: Encodable, Sendable {
        var label: String
        var people: [Person]
    }

    fileprivate struct Chasing: Encodable, Sendable {
        var url: String
        var isDone: Bool
    }

    fileprivate var answers: [Answer] = []
    /// Nil unless the viewer organizes the event, and others have not decided.
    fileprivate var chasing: Chasing?
}

extension PagePart {
    package func guestLists(of event: ShownEvent, _ viewer: Viewer, _ user: SignedInUser) -> GuestLists {
        let say = viewer.say
        var view = GuestLists()
        let (silent, answering) = (events.unanswered(event, for: user), events.names(answering: event, for: user))
        let (titles, lists) = ([say("No answer yet")] + EventAnswer.titles(in: say), [silent] + answering)
        view.answers = zip(titles, lists).filter { !$1.isEmpty }.map { title, accounts in
            let people = accounts.map { account in
                GuestLists.Person(
                    name: account.plainName,
                    handle: listedHandle(of: account, viewer),
                    url: PagePath.person(account.name) ?? PagePath.id(ofPerson: account.name))
            }
            return .init(
                label: "\(title) (\(say.number(accounts.count)))",
                people: people.sorted { $0.name.lowercased() < $1.name.lowercased() })
        }
        let undecided = silent + answering[EventAnswer.maybe.rawValue]
        if event.isOrganized(by: user.name), event.post.results?.isOver(at: clock.now) == false,
            undecided.contains(where: { $0.name != user.name })
        {
            view.chasing = .init(
                url: PagePath.event(event.id) + "/remind", isDone: event.plan.wasChased(withinIntervalBefore: clock.now)
            )
        }
        return view
    }
}
