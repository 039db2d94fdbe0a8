import Federation
import HTTPServer
import Microblog
import OutgoingHTTP
import Synchronization
import TupleSpace

/// Resolves the actors that new posts mention and that this instance does not know yet. Deliveries to all others do not
/// wait for this.
final class MentionSearch: Sendable {
    /// A server that has just started looks at posts of this time again. Another one may have stopped before it found everybody.
    private static let memory = TimeSpan.hours(1)
    /// Posts whose people are being looked for, and posts that wait for this.
    private static let posts = 1_000
    /// Searches at the same time. The posts of one person cause at most `GatewayLimits.unknownMentions` in five minutes, and leave room for others.
    private static let searches = 48
    /// The pauses before an unreachable instance is asked again.
    private static let pauses: [Duration] = [.zero, .seconds(60), .seconds(600)]

    private struct Post: Sendable {
        var entry: OutboxEntry
        var site: SiteAddress
    }

    private let microblog: Microblog
    private let client: FederationClient
    private let limits: RequestLimits
    private let turns = HostTurns(inAll: searches)
    private let waiting: AsyncStream<Post>
    private let source: AsyncStream<Post>.Continuation
    /// The newest activity that this server has looked at.
    private let newest: Mutex<TupleID>
    private let inFlight = Mutex(0)

    init(microblog: Microblog, client: FederationClient, limits: RequestLimits) {
        self.microblog = microblog
        self.client = client
        self.limits = limits
        (waiting, source) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(Self.posts))
        let now = microblog.clock.now
        newest = Mutex(microblog.clock.firstID(at: now - Self.memory))
    }

    /// Looks for the people whom a post mentions, unless this server has already looked at this activity or a newer
    /// one.
    func look(for entry: OutboxEntry, at site: SiteAddress) {
        let isNew = newest.withLock { newest in
            guard entry.id > newest else { return false }
            newest = entry.id
            return true
        }
        guard isNew, [.post, .edit].contains(entry.action), entry.to.isEmpty else { return }
        source.yield(Post(entry: entry, site: site))
    }

    /// Runs until the task is cancelled.
    func run() async {
        await withDiscardingTaskGroup { group in
            for await post in waiting {
                let names = unknownPeople(in: post)
                let isFull = inFlight.withLock { count in
                    guard count < Self.posts else { return true }
                    count += 1
                    return false
                }
                // The mentions stay plain names. This happens only if very many posts mention unreachable instances.
                if isFull {
                    await microblog.outbox.noteUnreachedPeople(in: post.entry)
                    continue
                }
                group.addTask {
                    await self.find(names, for: post)
                    if !Task.isCancelled { await self.microblog.outbox.noteUnreachedPeople(in: post.entry) }
                    self.inFlight.withLock { $0 -= 1 }
                }
            }
            group.cancelAll()
        }
    }

    private func unknownPeople(in post: Post) -> [AccountName] {
        microblog.outbox.unknownPeople(in: post.entry.object).prefix(DeliveryLimits.mentions).filter { _ in
            (try? limits.count(.mention, of: post.entry.person)) != nil
        }
    }

    private func find(_ people: [AccountName], for post: Post) async {
        var names = people
        for pause in Self.pauses where !names.isEmpty {
            guard (try? await Task.sleep(for: pause)) != nil else { return }
            var silent: [AccountName] = []
            for name in names {
                let result = await turns.run(name.host.map { String($0) } ?? "") { [self] in
                    let search = ActorResolver(name: name.text, now: microblog.clock.now.milliseconds)
                    let result = await client.find(search, at: post.site)
                    return (result, !result.isSilent)
                }
                if let person = result?.person {
                    let stored: Void? = await microblog.log.attempt(to: "store a remote user") {
                        try await BackOff.whileBusy {
                            try await microblog.federation.remember(person, resending: post.entry)
                        }
                    }
                    // The post is delivered to that person only after this write.
                    if stored == nil { silent.append(name) }
                } else if result?.isSilent ?? true {
                    silent.append(name)
                }
            }
            names = silent
        }
    }
}
