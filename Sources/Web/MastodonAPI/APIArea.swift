import HTTPServer
import Microblog
import MicroblogHTTP

/// The routes of one subject.
protocol APIArea: APIPart {
    func add(to routes: inout APIRoutes)
}

/// An area, or a helper of areas. It is a struct with one reference, so it costs nothing to make or to copy.
protocol APIPart: ServiceUser {
    var parts: APIParts { get }
}

extension APIPart {
    var microblog: Microblog { parts.microblog }
    var limits: RequestLimits { parts.limits }
    var passwords: PasswordGuard { parts.passwords }
    var openRequests: OpenRequests { parts.openRequests }
    var streams: MastodonStreams { parts.streams }
    var heartbeat: Duration { parts.heartbeat }
    var sources: EntitySources { parts.sources }
}
