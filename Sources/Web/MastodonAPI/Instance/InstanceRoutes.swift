import CVersion
import HTMLTemplates
import Federation
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import Pictures
import TupleJSON
import TupleSpace
import WebBasics

/// Public information about the site. Clients get it whatever token they send.
struct InstanceRoutes: APIArea {
    /// Clients compare the number at the beginning with versions of Mastodon.
    private static let version = "4.5.0+starling-\(STARLING_VERSION)"

    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        func on(_ path: String, _ answer: @escaping APIRoutes.Answer) {
            routes.on(.get, "/api/\(path)", withAnyToken: true, answer)
        }
        on("v1/instance") { try await instance($0) }
        on("v2/instance") { try await secondInstance($0) }
        on("v1/instance/extended_description") { call in
            let current = site.current
            let renderer = renderer(of: current.about, call)
            let text =
                current.about.isEmpty
                ? About.html([current.shownDescription, About.more()])
                : current.isAboutMarkdown
                    ? renderer.html(ofMarkdown: current.about, headingLevel: 2) : renderer.html(ofPlain: current.about)
            return call.respond([
                "updated_at": .string(site.siteChanged.map(Timestamp.precise) ?? About.privacyDate),
                "content": .string(text.markup),
            ])
        }
        on("v1/instance/rules") { $0.respond(rules) }
        on("v1/instance/privacy_policy") { call in
            guard let (text, changed) = site.privacy else {
                return call.respond([
                    "updated_at": .string(About.privacyDate),
                    "content": .string(About.html(About.privacy(on: access.current)).markup),
                ])
            }
            return call.respond([
                "updated_at": .string(Timestamp.precise(changed)),
                "content": .string(renderer(of: text, call).html(ofMarkdown: text, headingLevel: 2).markup),
            ])
        }
        on("v1/instance/languages") { $0.respond(PostLanguages.json) }
        on("v1/instance/peers") { $0.respond(.array(federation.peers.sorted().map { .string($0) })) }
        on("v1/peers/search") { call in
            let start = (call.parameters["q"] ?? "").lowercased()
            let found = federation.peers.filter { !start.isEmpty && $0.hasPrefix(start) }
            return call.respond(.array(found.sorted().prefix(10).map { .string($0) }))
        }
        on("v1/instance/domain_blocks") { $0.respond(publishedServers ?? []) }

        on("v1/custom_emojis") { $0.respond($0.entities.emoji(pictures.emoji)) }
        on("v1/accounts/:id/identity_proofs") { $0.respond([]) }
        on("v1/annual_reports") { $0.respond(["annual_reports": [], "accounts": [], "statuses": []]) }
        on("v1/instance/translation_languages") { $0.respond([:]) }
        on("v1/instance/activity") { call in
            let weeks = site.activity(now: clock.now)
            return call.respond(
                .array(
                    weeks.map { week in
                        [
                            "week": .string(String(week.start.seconds)), "statuses": .string(String(week.posts)),
                            // People who only read are not counted.
                            "logins": .string(String(week.people)),
                            "registrations": .string(String(week.newAccounts)),
                        ]
                    }))
        }
        // Mastodon gives the same response if its admins have written none.
        on("v1/instance/terms_of_service") { _ in throw APIError.noRecord }
    }

    // MARK: - Texts by the admins

    private func renderer(of text: String, _ call: Call) -> TextHTML {
        TextHTML(origin: call.entities.origin, people: accounts.people(mentionedIn: text))
    }

    /// The rules are counted from 1. Reports name them by these numbers.
    private var rules: JSON {
        .array(
            site.current.plainRules.enumerated().map { number, rule in
                ["id": .string("\(number + 1)"), "text": .string(rule), "hint": "", "translations": [:]]
            })
    }

    /// The contact if it is an email address, or else an empty text.
    private var email: JSON {
        let contact = site.current.contact
        let parts = contact.split(separator: "@", omittingEmptySubsequences: false)
        let isAddress =
            parts.count == 2 && !parts.contains(where: \.isEmpty)
            && !contact.contains { $0.isWhitespace || $0 == "/" }
        return .string(isAddress ? contact : "")
    }

    /// The account that is named as the contact, or the first admin's.
    private func contactAccount(_ call: Call) -> JSON {
        guard call.user != nil || !access.isClosed else { return .null }
        let contact = site.current.contact
        let named = contact.hasPrefix("@") ? accounts.account(named: AccountName(contact)) : nil
        let account = named.flatMap { $0.standing == .active ? $0 : nil } ?? accounts.admins.first
        return call.known(account).map { call.entities.account($0) } ?? .null
    }

    // MARK: - The instance

    private func instance(_ call: Call) async throws -> Response {
        let rule = try await accounts.signUpRule()
        let counts = site.publishedCounts
        return call.respond([
            // Clients expect only the host and port as `uri`, and fail if `streaming_api` is null.
            "uri": .string(federation.setting?.accountDomain ?? call.context.origin.host),
            "title": .string(site.current.name),
            "short_description": .string(site.current.shownDescription),
            "description": .string(site.current.shownDescription), "email": email,
            "version": .string(Self.version), "urls": ["streaming_api": .string(streaming(call))],
            "stats": [
                "user_count": .count(counts.accounts), "status_count": .count(counts.posts),
                "domain_count": .count(1 + federation.peerCount),
            ],
            "thumbnail": .string(call.entities.origin + (site.look.thumbnail?.path ?? Asset.thumbnail.url)),
            "languages": [.string(PostLanguages.fallback)],
            "registrations": .bool(rule.isPublic), "approval_required": .bool(rule == .approval),
            "invites_enabled": .bool(rule == .invitation),
            "configuration": await configuration(), "contact_account": contactAccount(call), "rules": rules,
        ])
    }

    private func secondInstance(_ call: Call) async throws -> Response {
        let (origin, rule) = (call.entities.origin, try await accounts.signUpRule())
        let (about, look) = (JSON.string("\(origin)/about"), site.look)
        let thumbnail = JSON.string(origin + (look.thumbnail?.path ?? Asset.thumbnail.url))
        let blurhash = look.thumbnail == nil ? Self.thumbnailBlurHash : look.thumbnail?.record.files?.blurhash
        let icon: JSON = [
            "src": .string(origin + (look.pictures[.icon]?.path ?? Asset.icon.url)),
            "size": .string(look.pictures[.icon]?.size ?? "512x512"),
        ]
        return call.respond([
            "domain": .string(federation.setting?.accountDomain ?? call.context.origin.host),
            "title": .string(site.current.name),
            "version": .string(Self.version),
            "source_url": "", "description": .string(site.current.shownDescription),
            "usage": ["users": ["active_month": .count(site.publishedCounts.active)]],
            "thumbnail": [
                "url": thumbnail, "description": "", "blurhash": .text(blurhash),
                "versions": ["@1x": thumbnail, "@2x": thumbnail],
            ], "icon": [icon],
            "languages": [.string(PostLanguages.fallback)],
            "configuration": await configuration().adding([
                "urls": [
                    "streaming": .string(streaming(call)), "status": nil, "about": about,
                    "privacy_policy": about, "terms_of_service": nil,
                ], "vapid": ["public_key": .string(secrets.knownPushKey ?? "")], "translation": ["enabled": false],
                "timelines_access": [
                    "live_feeds": feedAccess, "hashtag_feeds": feedAccess,
                    "trending_link_feeds": feedAccess,
                ], "limited_federation": .bool(federation.setting?.isOnlyForAllowed ?? false),
            ]),
            "registrations": [
                "enabled": .bool(rule.isPublic), "approval_required": .bool(rule == .approval),
                "reason_required": false,
                "message": .text(Self.message(rule)?.markup), "min_age": nil, "url": .string("\(origin)/signup"),
            ], "contact": ["email": email, "account": contactAccount(call)], "rules": rules,
            "api_versions": ["mastodon": 10],
        ])
    }

    /// Visitors can read the public timelines, unless the site is closed. They never see remote posts there.
    private var feedAccess: JSON {
        let readers: JSON = access.isClosed ? "authenticated" : "public"
        return ["local": readers, "remote": readers]
    }

    /// The BlurHash of the file in `WebResources` (blurha.sh).
    private static let thumbnailBlurHash = "LLR:A{t7~pt7%2ayayoe_2ay4.j["

    /// Says why people cannot sign up by themselves.
    private static func message(_ rule: SignUpRule) -> HTML? {
        switch rule {
        case .open, .approval: nil
        case .invitation: "<p>You need an invitation to sign up here.</p>"
        case .closed: "<p>Nobody can sign up here by themselves.</p>"
        }
    }

    /// The address for WebSockets: `ws` instead of `http`, and `wss` instead of `https`.
    private func streaming(_ call: Call) -> String { "ws" + call.context.origin.baseURL.dropFirst(4) }

    private func configuration() async -> JSON {
        [
            "accounts": [
                "max_featured_tags": .count(BlogLimits.featuredTopics),
                "max_pinned_statuses": .count(BlogLimits.pins), "max_profile_fields": .count(Profile.fieldLimit),
                "profile_field_name_limit": .count(Profile.fieldLength),
                "profile_field_value_limit": .count(Profile.fieldLength),
                "max_avatar_description_length": .count(BlogLimits.pictureDescriptionLength),
                "max_header_description_length": .count(BlogLimits.pictureDescriptionLength),
                "max_note_length": .count(Profile.noteLength), "max_display_name_length": .count(Profile.nameLength),
            ],
            "statuses": [
                "max_characters": .count(site.current.postLength),
                "local_only": true,
                "supported_mime_types": ["text/plain", "text/markdown"],
                "max_media_attachments": .count(BlogLimits.picturesPerPost),
                "characters_reserved_per_url": .count(PostRules.linkLength),
            ],
            "media_attachments": await pictureLimits(),
            "polls": [
                "max_options": .count(Poll.optionCount.upperBound),
                "max_characters_per_option": .count(Poll.optionLength),
                "min_expiration": .count(Poll.seconds.lowerBound), "max_expiration": .count(Poll.seconds.upperBound),
            ],
        ]
    }

    /// Clients use these limits to shrink a picture before they send it.
    private func pictureLimits() async -> JSON {
        let limits = await pictures.pictureLimits()
        await pictures.checkVideo()
        let takesVideo = pictures.takesVideo
        let types = limits.formats.flatMap(\.types) + (takesVideo ? VideoLimits.types : [])
        return [
            "supported_mime_types": .array(types.map { .string($0) }),
            "description_limit": .count(BlogLimits.pictureDescriptionLength), "image_size_limit": .count(limits.bytes),
            "image_matrix_limit": .count(limits.pixels), "video_size_limit": .count(takesVideo ? VideoLimits.bytes : 0),
            "video_frame_rate_limit": .count(takesVideo ? VideoLimits.frameRate : 0),
            "video_matrix_limit": .count(pictures.videoPixels),
        ]
    }

    /// The blocked and limited instances as everybody may see them; nil if the admins keep them to themselves.
    private var publishedServers: JSON? {
        federationAdmin.publishedRules.map { rules in
            .array(
                rules.map { rule in
                    [
                        "domain": .string(rule.publicHost), "digest": .string(rule.hostDigest),
                        "severity": .string(rule.severity), "comment": .string(rule.publicComment),
                    ]
                })
        }
    }
}

extension Site {
    /// The description by the admins, or else the default one.
    var shownDescription: String { description.isEmpty ? About.description : description }
}
