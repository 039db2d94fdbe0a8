import RecordCoding
import TupleSpace

/// The schedule of an account's waiting rows. All imports of the account share it, and it goes when no row waits.
struct ImportRun: Equatable, Sendable {
    let user: AccountName
    /// The number of rows, including the finished ones.
    var total = 0
    /// When a row was last added or finished.
    var progressed: WallTime
    var due: WallTime

    private static let pauses = TimeSpan.seconds(30)...TimeSpan.hours(6)

    /// A time beyond the longest pause comes from a wrong clock.
    func isDue(at now: WallTime) -> Bool { due <= now || due > now + Self.pauses.upperBound * 2 }

    /// The pauses grow while nothing succeeds.
    func postponed(at now: WallTime, hasProgressed: Bool) -> ImportRun {
        var next = self
        if hasProgressed || progressed > now { next.progressed = now }
        next.due = now + min(max(now.since(next.progressed) / 2, Self.pauses.lowerBound), Self.pauses.upperBound)
        return next
    }

    var fields: [Value] {
        ImportRecords.run.fields {
            switch $0 {
            case .user: .name(user)
            case .total: .int(Int64(total))
            case .progressed: .time(progressed)
            case .due: .time(due)
            }
        }
    }

    /// - Parameter user: nil for all accounts.
    static func template(of user: AccountName?) -> Template {
        ImportRecords.run.template([.user: user.map { .name($0) }])
    }
}

extension ImportRun {
    init?(_ stored: StoredTuple) {
        guard let row = ImportRecords.run.row(stored), let user = row[.user].name, let total = row[.total].int,
            let progressed = row[.progressed].time, let due = row[.due].time
        else { return nil }
        self.init(user: user, total: total, progressed: progressed, due: due)
    }
}
