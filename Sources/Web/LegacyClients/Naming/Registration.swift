import TupleSpace

/// Registers a user's adaptor, so that every naming server finds it. This ends with the adaptor, or `leaseMilliseconds` after its process died.
package struct Registration: Sendable {
    static let leaseMilliseconds: UInt64 = 30_000
    static let renewal = Duration.seconds(10)

    private let store: any TupleStore
    private let name: String
    private let entries: [(kind: String, uri: String)]
    private let renewal: Duration

    /// - Parameter start: the address of the user's tuplespace, as the first platform called it.
    /// - Parameter adapter: the address of the adaptor.
    package init(store: any TupleStore, name: String, start: String, adapter: String) {
        self.init(store: store, name: name, start: start, adapter: adapter, renewal: Self.renewal)
    }

    init(store: any TupleStore, name: String, start: String, adapter: String, renewal: Duration) {
        self.store = store
        self.name = name
        entries = [("start", start), ("adapter", adapter)]
        self.renewal = renewal
    }

    /// Renews the registration until the task is cancelled, and then removes it.
    package func run() async {
        // Replace older registrations of this name, which are usually from an earlier run of the same adaptor.
        var ids = await register(replacing: true)
        while (try? await Task.sleep(for: renewal)) != nil {
            // If the cluster has no leader, it is asked again next time.
            if await !renew(ids) { ids = await register(replacing: false) }
        }
        await Task { [ids] in
            for id in ids { _ = try? await store.take(id, from: NamingSpace.registrations) }
        }.value
    }

    /// - Parameter replacing: whether to replace existing registrations. If it is false and the name is registered, nothing is done.
    /// - Returns: the ids of the new registrations, or none if the cluster did not make any.
    private func register(replacing: Bool) async -> [TupleID] {
        let lease = Timeout.milliseconds(Self.leaseMilliseconds)
        let space = NamingSpace.registrations
        let removals = entries.map { Transaction.Step.takeIfAny(space: space, template($0.kind)) }
        let writes = entries.map { entry in
            let fields = [name, entry.kind, entry.uri].map { Transaction.Field.value(.string($0)) }
            return Transaction.Step.write(space: space, Transaction.TupleExpression(fields), lease: lease)
        }
        let isPresent = Transaction.Alternative(.read(space: space, template("adapter")))
        let make = Transaction.Alternative(.always, (replacing ? removals : []) + writes)
        let done = try? await store.run(Transaction(replacing ? [make] : [isPresent, make])).done
        return (done?.results ?? []).compactMap { if case .written(let id, _) = $0 { id } else { nil } }
    }

    /// - Returns: false if one of the registrations is gone.
    private func renew(_ ids: [TupleID]) async -> Bool {
        let lease = Timeout.milliseconds(Self.leaseMilliseconds)
        for id in ids {
            do throws(Failure) {
                guard try await store.renew(id, in: NamingSpace.registrations, lease: lease).isPresent else {
                    return false
                }
            } catch {
                return true
            }
        }
        return !ids.isEmpty
    }

    private func template(_ kind: String) -> Transaction.TemplateExpression {
        Transaction.TemplateExpression([.plain(.literal(.string(name))), .plain(.literal(.string(kind))), .plain(.any)])
    }
}
