import Federation
import Microblog
import OutgoingHTTP
import TupleSpace

/// Downloads the shared blocklists to which the site subscribes.
extension FederationHTTP {
    /// Runs until the task is cancelled. Looking for work costs no message to another server.
    func refreshBlocklists() async {
        while (try? await Task.sleep(for: times.look)) != nil {
            guard case .on(let site) = await state(), microblog.view.isServing else { continue }
            await microblog.log.attempt(to: "refresh a blocklist") {
                try await microblog.blocklists.refresh(at: microblog.clock.now) { await download($0, for: site) }
            }
        }
    }

    /// A host may need most of the time to put its list together.
    static var blocklistLimits: OutgoingHTTP.Limits {
        var limits = OutgoingHTTP.Limits()
        limits.inAll = .seconds(30)
        limits.silence = limits.inAll
        limits.replyBytes = Blocklist.maximumBytes
        return limits
    }

    private func download(_ address: String, for site: SiteAddress) async -> BlocklistService.Download {
        guard let url = OutgoingURL(written: address) else { return .failure("the address is invalid") }
        do throws(OutgoingFailure) {
            let reply = try await blocklists.get(
                url,
                headers: { _ in
                    [
                        (name: "Accept", value: "text/csv, text/plain, application/json, */*;q=0.1"),
                        ("User-Agent", site.agent),
                    ]
                }
            ).reply
            return reply.status == 200 ? .file(reply.body) : .failure("HTTP \(reply.status)")
        } catch { return .failure(error.description) }
    }
}
