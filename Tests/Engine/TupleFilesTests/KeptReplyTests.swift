import Testing

@testable import TupleSpace

@Suite("The memory of replies under idempotency keys")
struct KeptReplyTests {
    private static let limit = 1_000_000
    private static let tuple = Tuple([.string("ann"), .string("topic"), .string(String(repeating: "x", count: 10_000))])
    private static let any = Template([.any, .any, .any])

    private func site(level: UInt32 = FeatureLevels.keptReplies) throws -> TestSite {
        let site = try TestSite(level: level)
        site.lead(.limitMemory(UInt64(Self.limit)))
        site.lead(.limitDisk(100_000_000))
        return site
    }

    @discardableResult
    private func sendWithKey(_ operation: Operation, to site: TestSite, as user: String = "ann") -> Reply? {
        site.send(.keyed(key: "\(site.lastSequence)", digest: [1], operation), as: user)
    }

    private static func reserve(_ space: String) -> Operation {
        .reserve(space: space, template: any, timeout: .none, reservationMilliseconds: 600_000)
    }

    @Test("Taken posts do not get past the limit", arguments: ["take", "by id", "all", "transaction"])
    func posts(how: String) throws {
        let site = try site()
        for _ in 0..<300 {
            guard case .written(let id, _)? = site.send(.write(space: "blog", tuple: Self.tuple)) else {
                Issue.record("a post was refused")
                return
            }
            switch how {
            case "take": sendWithKey(.take(space: "blog", template: Self.any, timeout: .none, holds: false), to: site)
            case "by id": sendWithKey(.takeByID(space: "blog", id: id), to: site)
            case "all": sendWithKey(.takeAll(space: "blog", template: Self.any, page: Page(limit: 1)), to: site)
            case "transaction":
                let template = Transaction.TemplateExpression(Self.any.fields.map { .plain($0) })
                sendWithKey(.statement(Transaction([.init(.take(space: "blog", template), [])])), to: site)
            default: break
            }
        }
        #expect((900_000...1_140_000).contains(site.machine.memoryUse))
        // The refused takes have left their posts, and a take without a key gets them.
        #expect(site.machine.count() == .count(UInt64(300 - site.machine.keyCount)))
        #expect(site.send(.take(space: "blog", template: Self.any, timeout: .none, holds: false))?.failure == nil)
        #expect(site.difference == nil)
    }

    @Test("Nor does a take that has waited since there was room", arguments: [false, true])
    func waitingTake(isFull: Bool) throws {
        let site = try site()
        sendWithKey(.take(space: "blog", template: Self.any, timeout: .forever, holds: false), to: site, as: "bob")
        if isFull { #expect(reserveOneJobOften(at: site) == .repliesTooLarge) }
        site.send(.write(space: "blog", tuple: Self.tuple))
        #expect(site.machine.count() == .count(isFull ? 1 : 0))
    }

    /// - Returns: the first refusal.
    private func reserveOneJobOften(at site: TestSite) -> Failure? {
        site.send(.write(space: "jobs", tuple: Self.tuple))
        for _ in 0..<300 {
            let reply = sendWithKey(Self.reserve("jobs"), to: site)
            guard case .reserved(let reservation, _, _)? = reply else { return reply?.failure }
            site.send(.reservation(reservation, .release))
        }
        return nil
    }

    @Test("A job that is reserved again and again does not get past it, and another user keeps room")
    func repeatedJob() throws {
        let site = try site()
        site.send(.setPolicy(space: "own", Policy(take: Rule([[.fieldIsCaller(1)]]))), as: "!")
        #expect(reserveOneJobOften(at: site) == Failure.repliesTooLarge.becauseOfShare())
        #expect((500_000...600_000).contains(site.machine.memoryUse))
        #expect(site.send(.write(space: "jobs", tuple: Self.tuple), as: "bob")?.failure == nil)
        #expect(sendWithKey(Self.reserve("jobs"), to: site, as: "bob")?.failure == nil)
    }

    @Test("The log of an earlier release gives the same results as before")
    func earlierLevel() throws {
        #expect(reserveOneJobOften(at: try site(level: FeatureLevels.keptReplies - 1)) == nil)
    }

    @Test("Workers can empty a queue that fills the memory")
    func fullQueue() throws {
        let site = try site()
        while site.send(.write(space: "jobs", tuple: Self.tuple))?.failure == nil {}
        #expect(site.machine.memoryUse > 900_000)
        while case .reserved(let reservation, _, _)? = sendWithKey(Self.reserve("jobs"), to: site) {
            sendWithKey(.reservation(reservation, .complete), to: site)
        }
        #expect(site.machine.tuples.count == 0)
    }
}
