import Federation
import Microblog

extension FederationHTTP {
    /// Checks for the admins that WebFinger at the account domain leads here, until the task is cancelled.
    func watchAccountDomain() async {
        var pause = times.look
        while (try? await Task.sleep(for: pause)) != nil {
            guard case .on(let site) = await state() else { continue }
            // The domain never changes.
            guard site.accountDomain != site.host else { return }
            pause = times.redirect.broken
            // Only one server checks, because servers in different networks could disagree for ever.
            guard await turn(0) == 0 else { continue }
            let works = await client.accountDomainLeads(to: site)
            guard !Task.isCancelled else { return }
            let stored: Void? = await microblog.log.attempt(to: "check the account domain") {
                try await microblog.federationAdmin.noteRedirect(works: works)
            }
            if works, stored != nil { pause = times.redirect.working }
        }
    }
}
