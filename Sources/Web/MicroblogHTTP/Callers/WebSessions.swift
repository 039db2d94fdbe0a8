import HTTPServer
import TupleSpace
import ClusterStatus
import HTTPMessages
import Microblog
import Sodium
import Synchronization

/// The cookies by which browsers are signed in.
package struct WebSessions: Sendable {
    package let microblog: Microblog
    package let cluster: any ClusterView
    package let push: any PushSubscribing
    /// Whether every browser is signed in as the guest until there are accounts.
    package let isDemo: Bool
    let renewals = SessionRenewals()
    private let started = ContinuousClock.now
    /// This server's start in the cluster's time, which the server did not know at first.
    private var startedAt: WallTime {
        microblog.clock.now - TimeSpan(ContinuousClock.now - started)
    }

    package init(microblog: Microblog, cluster: any ClusterView, push: any PushSubscribing, isDemo: Bool = false) {
        self.microblog = microblog
        self.cluster = cluster
        self.push = push
        self.isDemo = isDemo
    }

    // MARK: - Cookies

    package func user(_ context: RequestContext) async throws -> SignedInUser? {
        if isDemo, try await !microblog.accounts.hasAccounts() { return try await guest() }
        let isSecure = context.origin.isSecure
        if let secret = await values(nil, context, isSecure).first { return try await browser(showing: secret) }
        // People who signed in before the pages were at https have a cookie of the former name, and stay signed in. But any host beside ours can
        // plant such a cookie, and make people post as somebody else. So it counts only for sessions from before this server's start.
        guard isSecure, let secret = await values(nil, context, false).first,
            let user = try await browser(showing: secret), microblog.clock.time(of: user.session.id) < startedAt
        else { return nil }
        return user
    }

    private func guest() async throws -> SignedInUser? {
        do {
            return try await microblog.demoAccounts.guest()
        } catch let failure as Failure where failure.code == .noLeader {
            // The guest's account cannot be created without a majority, but people can read pages without it.
            return nil
        }
    }

    /// Accepts only the sessions of browsers. An app may do less than its owner, who may do everything here.
    private func browser(showing secret: String) async throws -> SignedInUser? {
        let user: SignedInUser?
        do {
            user = try await microblog.sessions.user(showing: secret)
        } catch let failure as Failure where failure.code == .noLeader {
            // Without a majority, people can read pages as if they were not signed in. Apps get the error, because they would sign people out.
            return nil
        } catch let problem as BlogError where problem.kind == .notAllowed {
            // The account is paused, or waits for approval.
            return nil
        }
        return user?.session.kind == .browser ? user : nil
    }

    /// - Parameter secret: an empty one deletes the cookie.
    package func cookie(
        _ secret: String, lasting time: TimeSpan = SessionRecord.browserLifetime, _ context: RequestContext
    ) async -> String {
        await cookie(nil, secret, for: secret.isEmpty ? 0 : time.wholeSeconds, context)
    }

    /// The secret in the cookie by which the browser is signed in.
    package func secret(_ context: RequestContext) async -> String? {
        if let secret = await values(nil, context, context.origin.isSecure).first { return secret }
        return await values(nil, context, false).first
    }

    /// - Parameter kind: nil for the cookie by which people are signed in.
    package func cookie(_ kind: String?, _ value: String, for seconds: UInt64, _ context: RequestContext) async
        -> String
    {
        let isSecure = context.origin.isSecure
        return
            "\(await name(kind, isSecure))=\(value); Path=/; Max-Age=\(seconds); HttpOnly; SameSite=Lax\(isSecure ? "; Secure" : "")"
    }

    package func values(_ kind: String?, _ context: RequestContext, _ isSecure: Bool) async -> [String] {
        context.cookies(named: await name(kind, isSecure))
    }

    /// Cookies ignore ports, so without TLS the name contains the site's id.
    private func name(_ kind: String?, _ isSecure: Bool) async -> String {
        let base = isSecure ? "__Host-starling" : "starling-\(await siteID())"
        return kind.map { "\(base)-\($0)" } ?? base
    }

    /// The id by which browsers and feed readers know this site. It stays the same when a backup is restored.
    package func siteID() async -> String { await microblog.restoring.siteID(in: cluster.clusterID()) }

    // MARK: - Forms

    /// A secret that only pages contain that were made for this session.
    package func formToken(_ user: SignedInUser) async throws -> String {
        MaskedSecret.mask(try await formSecret(user))
    }

    private func formSecret(_ user: SignedInUser) async throws -> String {
        ClientApplication.sign("form:" + user.session.digest.text, try await microblog.secrets.current())
    }

    /// Signs a text in the address of a page that shows this text. So nobody else can make links that show their own words on our pages.
    package func seal(_ text: String, for user: SignedInUser) async throws -> String {
        ClientApplication.sign("said:\(user.session.digest.text):\(text)", try await microblog.secrets.current())
    }

    /// - Throws: unless the form is on a page that was made for this user.
    package func check(_ form: Parameters, _ user: SignedInUser?) async throws {
        guard let user else { return }
        let sent = MaskedSecret.unmask(form["token"] ?? "")
        guard ConstantTime.areEqual(sent.utf8, try await formSecret(user).utf8) else {
            throw APIError(
                .forbidden, "old-form",
                "This form was made before you signed in. Go back, load the page anew and send it again.")
        }
    }
}

extension RequestContext {
    /// The values of all cookies with this name.
    package func cookies(named name: String) -> [String] {
        let (space, equals, semicolon) = (UInt8(ascii: " "), UInt8(ascii: "="), UInt8(ascii: ";"))
        return request.headers[values: .cookie].flatMap { $0.utf8.split(separator: semicolon) }.compactMap {
            let halves = $0.split(separator: equals, maxSplits: 1).map { $0.drop { $0 == space } }
            return halves.count == 2 && halves[0].elementsEqual(name.utf8) ? String(Substring(halves[1])) : nil
        }
    }
}
