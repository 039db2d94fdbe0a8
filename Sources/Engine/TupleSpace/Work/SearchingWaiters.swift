/// The waiting transactions whose steps search, and the waiters with a slow regular expression. Any entry may wake them, through a chain of others
/// or a deadline, so no trial can foresee their work.
struct SearchingWaiters: Sendable {
    private struct Searches: Sendable {
        var all = 0
        /// Those that may read the tuple file, or use a regular expression.
        var slow = 0
    }

    /// Even if each examines as many tuples as it may, this many searches in memory end within a second.
    private static let fewSearches = 32

    private var waiters: [UInt64: Searches] = [:]
    private var total = Searches()

    /// Whether waking them may take too long for the thread that owns the state.
    func mayTakeLong(withBudget: Bool) -> Bool { total.slow > 0 || !withBudget && total.all > Self.fewSearches }

    mutating func insert(_ id: UInt64, _ transaction: Transaction, rule: DiskRule) {
        var searches = Searches()
        for step in transaction.alternatives.lazy.flatMap(\.steps) {
            switch step {
            case .write, .writeHidden, .replace: continue
            case .take(let space, let template), .takeIfAny(let space, let template), .read(let space, let template),
                .absent(let space, let template):
                let isOnDisk = rule.shapes.contains { $0.space == space && $0.fields == template.fields.count }
                let hasRegex = template.fields.contains { if case .plain(.regex) = $0 { true } else { false } }
                searches.all += 1
                if isOnDisk || hasRegex { searches.slow += 1 }
            }
        }
        if searches.all > 0 { add(searches, to: id) }
    }

    mutating func insert(_ id: UInt64, template: UnsafeRawBufferPointer) {
        EncodedTemplate.forEachRegex(template) {
            if RegexShape(of: $0).isSlow { add(Searches(all: 1, slow: 1), to: id) }
        }
    }

    private mutating func add(_ searches: Searches, to id: UInt64) {
        let known = waiters[id] ?? Searches()
        waiters[id] = Searches(all: known.all + searches.all, slow: known.slow + searches.slow)
        total.all += searches.all
        total.slow += searches.slow
    }

    mutating func remove(_ id: UInt64) {
        guard total.all > 0, let searches = waiters.removeValue(forKey: id) else { return }
        total.all -= searches.all
        total.slow -= searches.slow
    }
}
