import Localization
import Microblog

extension SiteAccess {
    package func label(_ say: Language) -> String {
        switch self {
        case .open: say("Open site")
        case .members: say("Site for its members")
        case .closed: say("Closed site")
        }
    }

    package func hint(_ say: Language) -> String {
        let (anyone, members) = (say(Audience.public().label), say(Audience.members().label))
        return switch self {
        case .open: say("Anyone on the Internet can read new posts, unless their authors choose “\(members)”.")
        case .members:
            say(
                "New posts are for members, unless their authors choose “\(anyone)”. Visitors see only public posts and their authors."
            )
        case .closed: say("Visitors see only the name, the rules and the sign-in. Federation must be off.")
        }
    }
}
