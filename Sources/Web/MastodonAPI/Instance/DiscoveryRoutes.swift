import CVersion
import Federation
import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Lets programs that know only a host name find out what this instance is, and find people by their full names.
struct DiscoveryRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        // Most programs take the first version that they know. Pages of other sites cannot read version 2.0. If Phanpy could, it would see that this is
        // not Mastodon, and hide features that we have, too.
        let versions: [(String, RouteOptions)] = [("2.1", .discovery), ("2.0", .information)]
        routes.table.on(.get, "/.well-known/nodeinfo", .discovery) { context in
            let links: [JSON] = versions.map { version, _ in
                [
                    "rel": .string("http://nodeinfo.diaspora.software/ns/schema/\(version)"),
                    "href": .string("\(context.origin.baseURL)/nodeinfo/\(version)"),
                ]
            }
            return .json(["links": .array(links)])
        }
        for (version, options) in versions {
            routes.table.on(.get, "/nodeinfo/\(version)", options) { _ in try await nodeInfo(version) }
        }
        routes.table.on(.get, "/.well-known/host-meta", .discovery) { context in
            let template = "\(context.origin.baseURL)/.well-known/webfinger?resource={uri}"
            let document: HTML = """
                <?xml version="1.0" encoding="UTF-8"?>
                <XRD xmlns="http://docs.oasis-open.org/ns/xri/xrd-1.0"><Link rel="lrdd" template="\(template)"/></XRD>

                """
            return .text(document.markup, type: "application/xrd+xml; charset=utf-8")
        }
        routes.table.on(.get, "/.well-known/webfinger", .discovery) { try await webFinger($0) }
    }

    /// The format is described at http://nodeinfo.diaspora.software/docson/index.html#/ns/schema/2.1.
    private func nodeInfo(_ version: String) async throws -> Response {
        let (counts, rule) = (site.publishedCounts, try await accounts.signUpRule())
        var response = Response.json([
            "version": .string(version), "software": ["name": "starling", "version": .string(STARLING_VERSION)],
            // The schema demands one from its list. Other instances see by WebFinger whether local users can be
            // followed by ActivityPub.
            "protocols": ["activitypub"],
            "services": ["inbound": [], "outbound": ["atom1.0", "rss2.0"]], "openRegistrations": .bool(rule.isPublic),
            "usage": [
                "users": ["total": .count(counts.accounts), "activeMonth": .count(counts.active)],
                "localPosts": .count(counts.posts),
            ],
            // Clients learn from `upstream` that this server has Mastodon's API.
            "metadata": [
                "nodeName": .string(site.current.name), "nodeDescription": .string(site.current.shownDescription),
                "upstream": ["name": "mastodon"],
            ],
        ])
        response.headers[.contentType] =
            "application/json; profile=\"http://nodeinfo.diaspora.software/ns/schema/\(version)#\""
        return response
    }

    /// Finds local users (RFC 7033).
    private func webFinger(_ context: RequestContext) async throws -> Response {
        guard let resource = context.query.first(where: { $0.name == "resource" })?.value, !resource.isEmpty else {
            throw APIError.malformed("'resource' is missing, such as acct:ann@\(context.origin.host)")
        }
        let site = try await federatedSite()
        // Some instances accept the instance actor only if they find it by its name, which is the host.
        if let site, [site.actor, "acct:\(site.host)@\(site.host)"].contains(resource) {
            return Self.description(
                of: "\(site.host)@\(site.host)", aliases: [site.actor], [Self.actorLink(site.actor)])
        }
        let name = Self.name(of: resource, context.origin, site)
        if site != nil, let name { await federation.awaitIntroduction(of: name) }
        guard let name, let account = accounts.account(named: name), account.standing.isShown || site != nil,
            case let exposure = federation.exposure(of: account.name), exposure != .nothing
        else { throw APIError(.notFound, "not-found", "there is nobody of that name here") }
        let entities = Entities(sources: sources, origin: context.origin.baseURL)
        let (page, id) = (entities.url(account), entities.origin + PagePath.id(ofPerson: account.name))
        var links: [JSON] = [
            ["rel": "http://webfinger.net/rel/profile-page", "type": "text/html", "href": .string(page)]
        ]
        if exposure == .profile {
            links.append(["rel": "http://webfinger.net/rel/avatar", "href": .string(entities.avatar(of: account))])
        }
        return Self.description(
            of: "\(account.name)@\(site?.accountDomain ?? context.origin.host)", aliases: [page, id],
            links + [site.map { Self.actorLink($0.person(account.name.text)) }].compactMap { $0 })
    }

    /// The address under which other instances know local users; nil if they cannot follow anybody now.
    /// - Throws: 503 while this server does not know that yet. Other instances would remember for days that no local
    ///   user can be followed.
    private func federatedSite() async throws -> SiteAddress? {
        switch await federation.state() {
        case .on(let site), .ending(let site): site
        case .off, .paused: nil
        }
    }

    private static func actorLink(_ id: String) -> JSON {
        ["rel": "self", "type": .string(Documents.mediaType), "href": .string(id)]
    }

    private static func description(of name: String, aliases: [String], _ links: [JSON]) -> Response {
        var response = Response.json([
            "subject": .string("acct:\(name)"), "aliases": .array(aliases.map { .string($0) }), "links": .array(links),
        ])
        response.headers[.contentType] = "application/jrd+json; charset=utf-8"
        return response
    }

    /// Reads a person's name from `acct:ann@here.example`, with or without the prefix, or from the address of her page.
    private static func name(of resource: String, _ origin: RequestOrigin, _ site: SiteAddress?) -> AccountName? {
        if case .person(let name)? = PagePath.target(of: resource, origin: origin) { return name }
        let handle = resource.hasPrefix("acct:") ? resource.dropFirst(5) : resource[...]
        let parts = handle.drop { $0 == "@" }.split(separator: "@", omittingEmptySubsequences: false)
        guard parts.count == 2, origin.isOurs(parts[1]) || site?.owns(parts[1]) == true else { return nil }
        return AccountName(parts[0])
    }
}
