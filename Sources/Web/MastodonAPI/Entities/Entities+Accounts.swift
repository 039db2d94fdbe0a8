import Federation
import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import Microblog
import TupleJSON
import TupleSpace
import WebBasics

extension Entities {
    func account(_ account: Account) -> JSON { .object([.init(written: members(of: account))]) }

    /// A list that has no pages. It ends before the first account that does not fit, and the admins are told.
    /// - Parameter lists: the number of such lists in the response, which share the limit.
    func unpaged(_ accounts: [Account], oneOf lists: Int = 1) -> JSON {
        var room = GatewayLimits.unpagedAccountBytes / lists
        var entities: [JSON] = []
        for account in accounts {
            let written = members(of: account)
            room -= written.count
            guard room >= 0 else {
                sources.log.leftOut.report("end of a list of accounts", of: reader?.name, from: .page)
                break
            }
            entities.append(.object([.init(written: written)]))
        }
        return .array(entities)
    }

    private func members(of account: Account) -> [UInt8] {
        let (texts, revision) = (sources.cache.wholeAccounts, sources.view.revision)
        let shared = texts.text(
            of: account, at: hashedOrigin, for: isForOutsider ? AccountTexts.outsiders : .zero, revision: revision
        ) { whole(account).writtenMembers }
        guard sources.hasSignedPictures(account) else { return shared }
        return texts.text(of: account, at: hashedOrigin, for: signer?.session.id ?? .max, revision: revision) {
            JSON.object([.init(written: shared)]).adding(pictures(of: account)).writtenMembers
        }
    }

    private func pictures(of account: Account) -> JSON {
        let (avatar, header) = (JSON.string(avatar(of: account)), JSON.string(header(of: account)))
        return ["avatar": avatar, "avatar_static": avatar, "header": header, "header_static": header]
    }

    /// - Parameter isSuccessor: whether this is the `moved` account of another one. Its own `moved` is left out, so that two accounts can name each other.
    private func whole(_ account: Account, isSuccessor: Bool = false) -> JSON {
        let counts = sources.accounts.counts(of: account.name, isForOutsider: isForOutsider)
        let source = EntityCache.AccountSource(
            account: account, people: people(namedBy: account.shownProfile),
            preferences: sources.accounts.preferences(of: account.name),
            descriptions: sources.pictures.descriptions(ofProfile: account),
            isSigned: sources.hasSignedPictures(account),
            emoji: sources.pictures.emoji(of: account))
        let written = sources.cache.accounts.text(about: account.id, at: hashedOrigin, of: source) {
            lasting(source).adding(source.isSigned ? [:] : unsigned.pictures(of: account)).writtenMembers
        }
        var entity = JSON.object([
            .init(written: written), .init("followers_count", .count(counts.followers)),
            .init("following_count", .count(counts.following)), .init("statuses_count", .count(counts.posts)),
            .init("last_status_at", .text(counts.lastPost.map { String(time($0).prefix(10)) })),
        ])
        if sources.federation.isLimited(account.name) { entity = entity.adding(["limited": true]) }
        guard !isSuccessor, let successor = sources.federation.successor(of: account),
            !isForOutsider || sources.accounts.isKnown(successor, to: nil)
        else { return entity }
        let pictures = sources.hasSignedPictures(successor) ? unsigned.pictures(of: successor) : [:]
        return entity.adding(["moved": whole(successor, isSuccessor: true).adding(pictures)])
    }

    /// The same without a session, for texts that all readers share.
    private var unsigned: Entities { Entities(sources: sources, origin: origin) }

    private func people(namedBy profile: Profile) -> [Account] {
        ([profile.note] + profile.fields.map(\.value)).flatMap { sources.accounts.people(mentionedIn: $0) }
    }

    /// The part of an account's entity that does not change with each post and follower.
    private func lasting(_ source: EntityCache.AccountSource) -> JSON {
        let account = source.account
        let (profile, preferences) = (account.shownProfile, source.preferences)
        // Mentions lead to the account's own spelling: `@Bob` leads to bob.
        let renderer = TextHTML(origin: origin, people: source.people)
        let note = renderer.html(of: account.bio)
        let fields: [JSON] = account.formattedFields.map { name, value, verified in
            [
                "name": .string(name), "value": .string(renderer.line(value).markup),
                "verified_at": .text(verified.map(Timestamp.precise)),
            ]
        }
        return [
            "id": .string(account.id.description), "username": .string(account.shortName),
            "acct": .name(account.handle),
            "display_name": .string(account.displayName ?? account.handle.text),
            "locked": .bool(account.remote?.approvesFollowers ?? preferences.approvesFollowers),
            "bot": .bool(profile.isBot),
            "discoverable": .bool(account.remote?.isDiscoverable ?? preferences.isDiscoverable),
            "indexable": .bool(preferences.isIndexable), "group": .bool(account.remote?.isGroup ?? false),
            "noindex": false,
            "hide_collections": .bool(preferences.hidesFollows), "created_at": .string(created(account)),
            "note": .string(note.markup), "url": .string(url(account)),
            "uri": .string(account.remoteID ?? origin + PagePath.id(ofPerson: account.name)),
            "emojis": emoji(source.emoji),
            "avatar_description": .string(source.descriptions.avatar),
            "header_description": .string(source.descriptions.header),
            "show_media": .bool(preferences.showsMedia), "show_media_replies": .bool(preferences.showsMediaInReplies),
            "show_featured": .bool(preferences.showsFeatured),
            "roles": account.role == .user ? [] : [role(account.role)],
            "suspended": .bool(account.standing == .suspended),
            "fields": .array(fields),
            // Discoverable users can be in collections.
            "feature_approval": [
                "automatic": preferences.isDiscoverable ? ["public"] : [], "manual": [],
                "current_user": preferences.isDiscoverable ? "automatic" : "denied",
            ],
        ]
    }

    /// When the account was made. If a remote user's instance does not say so, this is a time at which the account
    /// existed.
    func created(_ account: Account) -> String {
        guard let person = account.remote else { return time(account.id) }
        return Timestamp.precise(WallTime(milliseconds: person.created ?? person.fetched))
    }

    func url(_ account: Account) -> String {
        account.remotePage ?? origin + (PagePath.person(account.name) ?? PagePath.id(ofPerson: account.name))
    }

    func avatar(of account: Account) -> String {
        origin
            + (account.remoteAvatar ?? account.shownProfile.avatar.map {
                sources.pictures.address(ofProfilePicture: $0, of: account.name, for: signer?.session)
            }
                ?? "/avatars/\(PercentCoding.encode(account.name.text)).png")
    }

    private func header(of account: Account) -> String {
        origin
            + (account.remoteHeader ?? account.shownProfile.header.map {
                sources.pictures.address(ofProfilePicture: $0, of: account.name, for: signer?.session)
            }
                ?? "/headers/\(PercentCoding.encode(account.name.text)).png")
    }

    /// The role as everybody sees it.
    private func role(_ role: Account.Role) -> JSON {
        [
            "id": .string(Self.id(of: role)), "name": .string(role == .user ? "" : role.rawValue), "color": "",
            "permissions": "0",
            "highlighted": .bool(role != .user),
        ]
    }

    /// The account as its owner sees it.
    func ownAccount(_ account: Account) -> JSON {
        let preferences = preferences(of: account.name)
        return self.account(account).adding([
            "source": [
                "privacy": .string(preferences.visibility.rawValue), "sensitive": .bool(preferences.isSensitive),
                "language": .text(preferences.language), "quote_policy": .string(preferences.quotePolicy.rawValue),
                "note": .string(account.profile.note), "attribution_domains": [],
                "follow_requests_count": .count(sources.relationships.requestCount(to: account.name)),
                "hide_collections": .bool(preferences.hidesFollows),
                "discoverable": .bool(preferences.isDiscoverable), "indexable": .bool(preferences.isIndexable),
                "fields": fieldSources(account),
            ], "role": fullRole(account.role),
        ])
    }

    /// The fields of a profile as their owner wrote them.
    private func fieldSources(_ account: Account) -> JSON {
        .array(
            account.profile.fields.map {
                [
                    "name": .string($0.name), "value": .string($0.value),
                    "verified_at": .text(account.profile.verified[$0.value].map(Timestamp.precise)),
                ]
            })
    }

    /// A user's own profile, as the user edits it.
    func profile(_ account: Account) -> JSON {
        let (profile, preferences) = (account.profile, preferences(of: account.name))
        let descriptions = sources.pictures.descriptions(ofProfile: account)
        let (avatar, header) = (
            JSON.text(profile.avatar.map { _ in self.avatar(of: account) }),
            JSON.text(profile.header.map { _ in self.header(of: account) })
        )
        let featured = sources.accounts.featuredTopics(of: account.name, for: .member(account.name))
        let members: JSON = [
            "id": .string(account.id.description), "display_name": .string(profile.displayName),
            "note": .string(profile.note), "fields": fieldSources(account), "avatar": avatar, "avatar_static": avatar,
            "avatar_description": .string(descriptions.avatar), "header": header, "header_static": header,
            "header_description": .string(descriptions.header), "locked": .bool(preferences.approvesFollowers),
            "bot": .bool(profile.isBot), "attribution_domains": [],
            "featured_tags": .array(featured.map { self.featured($0, of: account) }),
        ]
        // The defaults for new posts are members of the account's `source` instead.
        let flags = Preferences.flags.filter { !$0.parameter.contains("[") }
        return members.adding(.object(flags.map { .init($0.parameter, .bool(preferences[$0])) }))
    }

    /// - Parameter isNew: whether the user has just followed the account. If it accepts everybody, its instance will
    ///   agree in a moment. So apps show at once that the user follows, as with Mastodon, and not a request that they
    ///   would show until they ask again.
    func relationship(of name: AccountName, to account: Account, isNew: Bool = false) -> JSON {
        let relationship = sources.relationships.relationship(of: name, to: account.name)
        let isAccepted = isNew && relationship.hasAsked && account.remote?.approvesFollowers == false
        let (isFollowing, hasAsked) = (
            relationship.isFollowing || isAccepted, relationship.hasAsked && !isAccepted
        )
        let (isMuting, followOptions) = (relationship.isMuting, relationship.followOptions)
        return [
            "id": .string(account.id.description), "following": .bool(isFollowing),
            "showing_reblogs": .bool((isFollowing || hasAsked) && !followOptions.hidesBoosts),
            "notifying": .bool((isFollowing || hasAsked) && followOptions.wantsNotifications),
            "languages": followOptions.languages.isEmpty ? nil : .array(followOptions.languages.map { .string($0) }),
            "followed_by": .bool(relationship.isFollowedBy),
            "blocking": .bool(relationship.isBlocking), "blocked_by": .bool(relationship.isBlockedBy),
            "muting": .bool(isMuting), "muting_notifications": .bool(isMuting && !followOptions.hearsMuted),
            "muting_expires_at": .text(
                isMuting ? followOptions.mutedUntil.map { Timestamp.precise($0) } : nil),
            "requested": .bool(hasAsked), "requested_by": .bool(relationship.isAsked),
            "domain_blocking": .bool(relationship.isBlockingHost),
            "endorsed": .bool(relationship.isEndorsed),
            "note": .string(relationship.note),
        ]
    }
}
