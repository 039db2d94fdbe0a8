import HTTPServer
import HTTPMessages
import TupleJSON
import TupleSpace

/// Routes that also see held, reserved and delayed tuples.
extension TupleRoutes {
    func hidden(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        var fields = try RequestFields(try await jsonBody(context))
        let page = try fields.page()
        try fields.finish(allowing: "limit, after")
        guard page.before == nil, page.order == .oldest else {
            throw APIError.malformed("hidden tuples come oldest first: continue with 'after'")
        }
        let result = try await store.hidden(in: context.parameter("space"), after: page.after, limit: page.limit)
        let tuples = JSON.array(result.tuples.map(Self.json(hidden:)))
        return respond(
            .object([.init("tuples", tuples), .init("more", .bool(result.more))]), position: result.position)
    }

    func locate(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let result = try await store.locate(try tupleID(context), in: context.parameter("space"))
        switch result.tuple {
        case .visible(let stored)?: return respond(TupleJSON.json(stored), position: result.position)
        case .hidden(let hidden)?: return respond(Self.json(hidden: hidden), position: result.position)
        case nil:
            throw APIError(
                .notFound, "no-match", "there is no such tuple",
                headers: [.starlingPosition: result.position.description])
        }
    }

    func counts(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let (counts, position) = try await store.counts(of: context.parameter("space"))
        let groups = counts.groups.map { group in
            JSON.object([
                .init("fields", .count(group.fields)), .init("visible", .count(Int(clamping: group.visible))),
                .init("reserved", .count(Int(clamping: group.reserved))),
            ])
        }
        let held = JSON.count(Int(clamping: counts.held))
        return respond(.object([.init("groups", .array(groups)), .init("held", held)]), position: position)
    }

    private static func json(hidden: HiddenTuple) -> JSON {
        var members = [
            JSON.Member("id", .string(hidden.stored.id.description)),
            .init("tuple", TupleJSON.json(hidden.stored.tuple)), .init("caller", .string(hidden.caller)),
        ]
        if let reservation = hidden.reservation {
            members.append(.init("reservation", .string(reservation.description)))
            members.append(.init("until", .double(Double(hidden.milliseconds) / 1_000)))
        }
        return .object(members)
    }
}
