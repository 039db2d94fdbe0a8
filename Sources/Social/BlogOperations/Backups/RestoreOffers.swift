import BlogModel
import Localization

/// The newest state that a folder or bucket has of one history.
package struct RestoreOffer: Equatable, Sendable {
    package var history: SiteHistory
    /// The names of the history's backups, the newest first. Empty if only its log can be read.
    package var backups: [String]
    /// The time of the last copy of its log, or of the newest backup.
    package var time: WallTime
    /// Nil if no backup can be read.
    package var site: SiteSummary?
    /// Why the state is unknown, or may lack later changes.
    package var problem: String?

    package init(history: SiteHistory, backups: [String], time: WallTime) {
        (self.history, self.backups, self.time) = (history, backups, time)
    }

    package var title: Phrase { site.map { Phrase(verbatim: $0.title) } ?? Phrase("Unknown site") }

    /// The last post comes last, so that its text can follow.
    package var lines: [Phrase] {
        let (until, began) = (Decision.text(ofTime: time), Decision.text(ofTime: history.began))
        var lines = [
            history.began == .epoch
                ? Phrase("Until \(until) (everything)") : Phrase("Until \(until) (everything, as restored on \(began))")
        ]
        if let problem { lines.append(Phrase("Damaged or incomplete: \(problem)")) }
        return lines + (site?.lines ?? [])
    }
}

/// The states that a restore can reach in a folder or bucket.
package struct RestoreOffers: Equatable, Sendable {
    /// The choice comes first.
    package let all: [RestoreOffer]
    /// The offer that is known to have all changes of the others. Without one, a person must choose.
    package let choice: RestoreOffer?

    package init(_ all: [RestoreOffer], choice: RestoreOffer?) {
        self.all = all.filter { $0 == choice } + all.filter { $0 != choice }
        self.choice = choice
    }

    /// Says why a person must choose, or need not; nil for a single offer.
    package var explanation: Phrase? {
        guard all.count > 1 else { return nil }
        guard choice == nil else {
            return Phrase("This site has several histories. The first one has all the posts of the others.")
        }
        return all.allSatisfy { $0.history.isOfSameSite(as: all[0].history) }
            ? Phrase("This site has several histories, and each may have changes that the others lack. Choose one.")
            : Phrase("These backups are of several sites. Choose one.")
    }
}
