import HTTPServer
import Microblog
import MicroblogHTTP
import TupleSpace

/// Makes the personal events of one connection. It may wait for a commit, which delays no other connection.
struct PersonalEvents: APIPart {
    let parts: APIParts

    private var renderer: EventRenderer { EventRenderer(sources: parts.sources) }

    /// Runs until the outlet is finished, or the task is cancelled.
    func run(for outlet: StreamOutlet, in context: RequestContext) async {
        await context.amongStreams {
            // After a failure the stream ends, so that its client asks for whatever it has missed.
            await log.attempt(to: "make an event of a stream") {
                try await outlet.passOnWaitingEvents { event, audience, client in
                    guard var made = try await make(event, for: audience, client) else { return nil }
                    return client.text(of: &made)
                }
            }
            outlet.finish()
        }
    }

    /// Returns nil if the event's subject is gone, or is not for this reader.
    private func make(
        _ event: PersonalEvent, for audience: MastodonStreams.Audience, _ client: StreamClient
    ) async throws -> StreamEvent? {
        switch (event, audience.member) {
        case (.post(let id, let name), _):
            guard let status = try await timelines.statuses([id], for: audience.reader).first,
                !status.isHidden(in: audience.stream.place)
            else { return nil }
            let mayQuote = audience.reader.map { posts.mayQuote(id, $0.name) } ?? false
            return renderer.event(name, of: status, in: .init(client, reader: audience.reader, mayQuote: mayQuote))
        case (.notification(let notification), let name?):
            // The numbers come first, because the reader's rights may end during their commit.
            let numbers = await notifications.numbers(of: name)
            guard let notice = await notifications.notices(causedBy: .notified(name, notification)).first?.notice
            else { return nil }
            return renderer.event("notification", in: .init(client, reader: .member(name))) {
                $0.notification(notice, numbers)
            }
        case (.conversation(let post), let name?):
            return self.event(of: try await timelines.conversation(withLast: post, for: name), for: name, client)
        case (.markedConversation(let record), let name?):
            return self.event(of: try await timelines.conversation(markedBy: record), for: name, client)
        case (_, nil): return nil
        }
    }

    private func event(of conversation: Conversation?, for name: AccountName, _ client: StreamClient)
        -> StreamEvent?
    {
        guard let conversation else { return nil }
        return renderer.event("conversation", in: .init(client, reader: .member(name))) {
            $0.conversation(conversation)
        }
    }
}
