import Localization
import Microblog
import MicroblogHTTP
import Queues
import TupleSpace
import WebBasics
import WebPages

/// Reads one page of one of a queue's lists.
struct QueueListReader {
    typealias Entry = QueueView.Entry

    struct Part {
        var entries: [Entry]
        /// The `start` of the next page; nil on the last one.
        var next: UInt64?
        /// Whether there are further jobs, which the cluster cannot list.
        var isCut = false
    }

    private static let length = 25

    let actions: QueueActions
    let overview: QueueOverview
    let clock: BlogClock
    let say: Language

    /// - Parameter start: the id of the previous page's last record. In lists without that order, the number of entries before this page.
    func page(of list: QueueList, from start: UInt64?) async throws(Failure) -> Part {
        let (record, skipped) = (start.map { TupleID($0) }, Int(clamping: min(start ?? 0, UInt64(Int32.max))))
        switch list {
        case .failed:
            let (jobs, next) = try await following(record, \FailedJob.record) { record, limit throws(Failure) in
                try await actions.failed(Page(limit: limit, order: .newest, before: record))
            }
            var entries: [Entry] = []
            for job in jobs { entries.append(try await failed(job)) }
            return Part(entries: entries, next: next)
        case .waiting:
            let (jobs, next) = try await following(record, \ListedJob.record) { record, limit throws(Failure) in
                try await actions.waiting(limit: limit, after: record)
            }
            return Part(entries: jobs.map(waiting), next: next)
        case .finished:
            let (jobs, next) = try await following(record, \FinishedJob.record) { record, limit throws(Failure) in
                try await actions.finished(Page(limit: limit, order: .newest, before: record))
            }
            return Part(entries: jobs.map { Entry(id: $0.id, text: $0.result, since: since($0.record)) }, next: next)
        case .running:
            let jobs = try await actions.running(limit: Self.length, skipping: skipped)
            return Self.counted(jobs.map(running), after: skipped, of: overview.running)
        case .later:
            let jobs = try await actions.delayed(limit: Self.length, skipping: skipped)
            return Self.counted(jobs.map(later), after: skipped, of: overview.later)
        case .schedules:
            let all = try await actions.schedules()
            let shown = all.dropFirst(skipped).prefix(Self.length)
            return Self.counted(shown.map(scheduled), after: skipped, of: all.count)
        }
    }

    /// Large jobs can end a reply early, so only another request tells whether a page is the last.
    private func following<Job>(
        _ start: TupleID?, _ record: KeyPath<Job, TupleID>, _ read: (TupleID?, Int) async throws(Failure) -> [Job]
    ) async throws(Failure) -> (jobs: [Job], next: UInt64?) {
        let jobs = try await read(start, Self.length)
        guard let last = jobs.last?[keyPath: record], try await !read(last, 1).isEmpty else { return (jobs, nil) }
        return (jobs, last.rawValue)
    }

    private static func counted(_ entries: [Entry], after skipped: Int, of total: Int) -> Part {
        let end = skipped + entries.count
        guard end < total else { return Part(entries: entries) }
        return entries.isEmpty ? Part(entries: [], isCut: skipped > 0) : Part(entries: entries, next: UInt64(end))
    }

    // MARK: - Entries

    private func failed(_ job: FailedJob) async throws(Failure) -> Entry {
        var entry = Entry(id: job.id.description, text: job.text, since: since(job.record))
        entry.error = job.error
        entry.traceback = try await actions.state(of: job.id).traceback
        entry.buttons = [.init(verb: "retry", label: say("Try again"), isPlain: false), deletion]
        return entry
    }

    private func waiting(_ job: ListedJob) -> Entry {
        var entry = Entry(id: job.id.description, text: job.text, since: since(job.record))
        switch job.priority {
        case .high: entry.details = [say("high priority")]
        case .normal: break
        case .low: entry.details = [say("low priority")]
        }
        entry.buttons = [deletion]
        return entry
    }

    private func running(_ job: ListedJob) -> Entry {
        var entry = Entry(id: job.id.description, text: job.text, since: since(job.record))
        entry.details = [job.worker ?? "", job.progress].filter { !$0.isEmpty }.map { $0.clipped(to: Entry.characters) }
        entry.buttons = [.init(verb: "cancel", label: say("Cancel"), isPlain: true)]
        return entry
    }

    private func later(_ job: ListedJob) -> Entry {
        var entry = Entry(id: job.id.description, text: job.text, since: nil)
        entry.details = [due(clock.now + .milliseconds(UInt64((job.secondsLeft ?? 0) * 1_000)))]
        entry.buttons = [.init(verb: "hurry", label: say("Run now"), isPlain: false), deletion]
        return entry
    }

    private func scheduled(_ schedule: QueueSchedule) -> Entry {
        var entry = Entry(id: nil, text: schedule.text, since: nil)
        entry.name = schedule.name.clipped(to: Entry.characters)
        entry.details = ["\(schedule.cron) (\(schedule.zone))".clipped(to: Entry.characters)]
        do throws(Failure) {
            let next = try CronSchedule(schedule.cron, zone: schedule.zone).next(after: clock.now.milliseconds)
            if next < .max { entry.details.append(due(WallTime(milliseconds: next))) }
        } catch {
            entry.error = error.message
        }
        return entry
    }

    private var deletion: QueueView.Button { .init(verb: "delete", label: say("Delete"), isPlain: true) }

    private func since(_ record: TupleID) -> QueueView.Time {
        let time = clock.time(of: record)
        return QueueView.Time(
            iso: Timestamp.iso8601(time), readable: Timestamp.readable(time), relative: say.time(time, now: clock.now))
    }

    private func due(_ time: WallTime) -> String {
        "\(say("Time left: \(say.span(time.since(clock.now)))")) (\(Timestamp.readable(time)))"
    }
}
