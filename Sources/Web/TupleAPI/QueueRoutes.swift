import HTTPMessages
import HTTPServer
import Queues
import TupleJSON
import TupleSpace

/// The verbs of queues. These routes only translate: the state machine checks the arguments, and has the rules.
extension TupleRoutes {
    func addQueues(to routes: inout Routes) {
        for verb in JobVerb.allCases where verb != .repair {
            routes.on(.post, "/v1/queues/:queue/\(verb.rawValue)") { context in
                try await acting(for: context) { routes in
                    if verb.isQuery { return try await routes.ask(verb, context) }
                    return try await routes.inSession(context).perform(verb, context)
                }
            }
        }
    }

    private func ask(_ verb: JobVerb, _ context: RequestContext) async throws -> Response {
        let consistency = try consistency(context)
        let request = try Self.request(verb, context, body: try await jsonBody(context))
        return try respond(to: await store.ask(.job(request), consistency: consistency))
    }

    private func perform(_ verb: JobVerb, _ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let body = try await jsonBody(context)
        let request = try Self.request(verb, context, body: body)
        if let transaction = request.transaction { try await checkIsNotSealed(transaction) }
        if request.needsSession, !(store is CommandInSession) {
            throw APIError.malformed(
                "a session holds the job: open one with POST /v1/sessions, and name it in Starling-Session")
        }
        let key = try Self.idempotencyKey(context, body: body)
        let result = try await waiting(context, request.timeout ?? Timeout.none) { [store] in
            try await store.perform(.job(request), key: key)
        }
        return try respond(to: result)
    }

    private static func request(_ verb: JobVerb, _ context: RequestContext, body: [UInt8]) throws -> JobRequest {
        var fields = body.isEmpty ? RequestFields([JSON.Member]()) : try RequestFields(body)
        let steps = try fields.steps()
        return QueueSpaces(context.parameter("queue")).request(verb, JobJSON.fields(fields.members), steps: steps)
    }

    private func respond(to result: (reply: Reply, position: Position)) throws -> Response {
        guard case .job(let fields) = result.reply else { throw Failure.unexpected(result.reply) }
        return respond(JobJSON.json(fields.value), position: result.position)
    }
}
