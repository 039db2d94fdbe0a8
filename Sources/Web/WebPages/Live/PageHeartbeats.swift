import HTTPServer
import MicroblogHTTP

/// Asks each open page for a heartbeat at its own moment of the period, so that requests never wait behind all pages.
///
/// No change reports a filter that expires, or an unfollow. So at one of its
/// `GatewayLimits.pageBeats` heartbeats, a page also counts everything again.
package struct PageHeartbeats: Sendable {
    /// The number of moments in a period. It has no factor in common with `pageBeats`, so each moment has its share of
    /// the full counts.
    private static let moments: UInt64 = 32

    private let pages: StreamTable<PageStreams.Audience, OpenPage>
    private let period: Duration

    /// - Parameter heartbeat: the time between two full counts of a page.
    init(for streams: PageStreams, heartbeat: Duration) {
        pages = streams.pages
        period = heartbeat / GatewayLimits.pageBeats
    }

    /// Runs until the task is cancelled.
    package func run() async {
        let beats = UInt64(GatewayLimits.pageBeats)
        var (beat, newestKnown): (UInt64, UInt64) = (0, 0)
        while !Task.isCancelled {
            let (start, open) = (ContinuousClock.now, Array(pages.all.values.joined()))
            // A page that was opened in the last period must not wait for most of this one, too.
            for (number, page) in open where number > newestKnown { page.add { $0.needsHeartbeat = true } }
            newestKnown = open.reduce(newestKnown) { max($0, $1.key) }
            let byMoment = Dictionary(grouping: open) { $0.key % Self.moments }
            for moment in byMoment.keys.sorted() {
                // A sleep throws only if the task is cancelled, which ends the loop.
                try? await Task.sleep(until: start + period * Int(moment) / Int(Self.moments))
                for (number, page) in byMoment[moment] ?? [] { wake(page, countingAll: number % beats == beat) }
            }
            try? await Task.sleep(until: start + period)
            beat = (beat + 1) % beats
        }
    }

    private func wake(_ page: OpenPage, countingAll: Bool) {
        page.add { work in
            work.needsHeartbeat = true
            if countingAll { work.stale = LiveNumbers.all }
        }
    }
}
