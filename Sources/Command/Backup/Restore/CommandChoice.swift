import Localization
import Microblog
import TupleJSON
import WebBasics

/// The backup with which a command begins a restore, and the state that it is to reach.
struct CommandChoice: Sendable {
    /// No history is known to have all changes of the others.
    struct Undecided: Error {
        let offers: RestoreOffers
    }

    let place: BackupPlace
    let backup: String
    let goal: RestoreGoal
    /// Nil unless the command had to choose between histories.
    var compared: HistoryComparison?

    /// Reads the option `--until`.
    static func goal(until: String?) throws -> RestoreGoal? {
        guard let until else { return nil }
        guard let goal = RestoreGoal(until: until) else {
            throw CLIError(
                .wrongUsage,
                "--until: \"\(until)\" is no time: write '2027-01-31 19:30' in UTC, '2027-01-31 20:30 +01:00' or 'latest'"
            )
        }
        return goal
    }

    /// The history of a place that has all changes of the others.
    /// - Returns: nil if no backup can be read.
    /// - Throws: `Undecided`.
    static func choose(in place: BackupPlace, _ catalog: BackupCatalog, goal: RestoreGoal?, scratch: String)
        async throws -> CommandChoice?
    {
        guard !catalog.items.isEmpty else { return nil }
        let search = OfferSearch(place: place, catalog: catalog, scratch: scratch, tell: slowSteps())
        let ends = try await search.ends()
        guard ends.count > 1 else { return CommandChoice(place: place, backup: ends[0].backup, goal: goal ?? .latest) }
        let compared = try await search.compare(ends)
        guard let backup = compared.offers.choice?.backups.first else { throw Undecided(offers: compared.offers) }
        return CommandChoice(place: place, backup: backup, goal: goal ?? .latest, compared: compared)
    }

    /// Runs the search, and shows its progress.
    func find(scratch: String, former: FormerDirectory? = nil) async throws -> RestoreSearch.Found {
        var bar: ProgressBar?
        defer { bar?.end() }
        let search = RestoreSearch(
            place: place, scratch: scratch, former: former, compared: compared, tell: Self.slowSteps(),
            show: { done, total in
                bar = bar ?? ProgressBar("replaying the log", total: total)
                bar?.show(done)
                if done == total { bar.take()?.end() }
            }, warn: { Terminal.complain($0) })
        return try await search.find(backup, goal)
    }

    private static func slowSteps() -> (String) -> Void {
        let began = ContinuousClock.now
        return { if .now - began > .seconds(1) { Terminal.progress($0 + "\n") } }
    }

    /// The offers that were not taken, each with its command.
    func otherOffers(_ command: OfferCommand) -> [String] {
        guard let others = compared?.offers.all.dropFirst() else { return [] }
        return ["The other histories have no post that this one lacks:"] + others.flatMap(command.lines)
    }
}

/// The command that somebody typed, for repeating it with one backup.
struct OfferCommand: Sendable {
    /// The word after `snapshot`.
    let verb: String
    /// The folder or bucket, as it was typed.
    let place: String
    let until: String?
    /// The other options, with their values.
    let options: [String]

    init(
        _ verb: String, _ place: String, until: String?, _ options: KeyValuePairs<String, String?>,
        _ bucket: BucketOptions
    ) {
        (self.verb, self.place, self.until) = (verb, place, until)
        let ofBucket: KeyValuePairs<String, String?> = [
            "--object-store-key-file": bucket.objectStoreKeyFile, "--object-store-region": bucket.objectStoreRegion,
            "--config": bucket.config,
        ]
        self.options = (Array(options) + Array(ofBucket)).flatMap { option in
            option.value.map { [option.key, $0] } ?? []
        }
    }

    /// Nil if the offer has no backup.
    func text(for offer: RestoreOffer) -> String? {
        guard let backup = offer.backups.first else { return nil }
        let path = place + (place.hasSuffix("/") ? "" : "/") + backup
        let words = ["starling", "operator", "snapshot", verb, path, "--until", until ?? "latest"] + options
        return words.map(\.shellWord).joined(separator: " ")
    }

    func lines(of offer: RestoreOffer) -> [String] {
        let facts = offer.lines.map(\.description) + (offer.site?.quotation ?? [])
        return ["", offer.title.description] + (facts + [text(for: offer)].compactMap(\.self)).map { "  " + $0 }
    }

    /// Lists the offers, and says that somebody must choose.
    func refusal(_ offers: RestoreOffers) -> CLIError {
        let list = [offers.explanation?.description ?? ""] + offers.all.flatMap(lines)
        return CLIError(.wrongUsage, "\(place): " + list.joined(separator: "\n"))
    }

    func json(of offer: RestoreOffer) -> JSON {
        func text(_ text: String?) -> JSON { text.map { .string($0) } ?? .null }
        let post = offer.site?.lastPost
        return [
            "site": text(offer.site?.name), "address": text(offer.site?.address), "backup": text(offer.backups.first),
            "known_until": .string(Timestamp.iso8601(offer.time)),
            "last_post_at": text(post.map { Timestamp.iso8601($0.time) }), "last_post_by": text(post?.author),
            "problem": text(offer.problem), "command": text(self.text(for: offer)),
        ]
    }
}

extension SiteSummary {
    /// The text of the last post, if everybody may read it.
    fileprivate var quotation: [String] { lastPost?.text.map { ["\"\($0)\""] } ?? [] }

    var terminalLines: [String] { [title] + (lines.map(\.description) + quotation).map { "  " + $0 } }
}
