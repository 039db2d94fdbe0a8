import MicroblogHTTP
import HTTPServer
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// How far a user has read the home timeline and the notifications.
struct MarkerRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/markers", needs: "read:statuses") { call, user in
            let markers = notifications.markers(of: user)
            let wanted = call.parameters.all("timeline").compactMap(Marker.Timeline.init).compactMap { markers[$0] }
            return call.respond(await json(wanted, of: user, call))
        }
        routes.on(.post, "/api/v1/markers", needs: "write:statuses") { call, user in
            var markers: [Marker] = []
            for timeline in Marker.Timeline.allCases {
                guard let last = try call.parameters.id("\(timeline.rawValue)[last_read_id]") else { continue }
                switch timeline {
                case .home: markers.append(try await notifications.reading.seeHome(upTo: last, as: user))
                case .notifications:
                    let id = await notifications.numbers(of: user.name).lastID(upTo: last.rawValue)
                    markers.append(try await notifications.setMarker(timeline, to: id.tuple, as: user))
                }
            }
            return call.respond(await json(markers, of: user, call))
        }
    }

    private func json(_ markers: [Marker], of user: SignedInUser, _ call: Call) async -> JSON {
        var members: [JSON.Member] = []
        for marker in markers {
            var last = marker.lastRead.rawValue
            if marker.timeline == .notifications {
                last = await notifications.numbers(of: user.name).number(of: NotificationID(marker.lastRead))
            }
            members.append(
                .init(
                    marker.timeline.rawValue,
                    [
                        "last_read_id": .string(String(last)), "version": .count(marker.version),
                        "updated_at": .string(call.entities.time(marker.tuple)),
                    ]))
        }
        return .object(members)
    }
}
