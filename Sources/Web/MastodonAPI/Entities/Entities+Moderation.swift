import HTTPServer
import Microblog
import TupleJSON
import TupleSpace

/// Entities that only moderators see. Mastodon calls them `Admin::Account` and `Admin::Report`.
extension Entities {
    /// The id of a role, as in a new Mastodon.
    static func id(of role: Account.Role) -> String {
        switch role {
        case .user: "-99"
        case .moderator: "1"
        case .admin: "3"
        }
    }

    /// The role with all that it allows. Apps show the parts of their moderation for which there is a permission.
    func fullRole(_ role: Account.Role) -> JSON {
        let permissions: RolePermissions =
            switch role {
            case .user: []
            case .moderator: .moderator
            case .admin: .admin
            }
        let position = [Account.Role.user: -1, .moderator: 10, .admin: 1_000][role] ?? -1
        return [
            "id": .string(Self.id(of: role)), "name": .string(role == .user ? "" : role.rawValue), "color": "",
            "permissions": .string(String(permissions.rawValue)), "highlighted": .bool(role != .user),
            "position": .int(Int64(position)), "collection_limit": .count(BlogLimits.collections),
        ]
    }

    /// Moderators see no e-mail addresses, and IP addresses are not stored.
    func moderatedAccount(_ account: Account) -> JSON { moderatedAccount(account, nil) }

    func pendingAccount(_ applicant: Applicant) -> JSON { moderatedAccount(applicant.account, applicant) }

    private func moderatedAccount(_ account: Account, _ applicant: Applicant?) -> JSON {
        [
            "id": .string(account.id.description), "username": .string(account.shortName),
            "domain": .text(account.remote == nil ? nil : account.name.host.map { String($0) }),
            "created_at": account.remote == nil
                ? .string(time(account.id)) : self.account(account)["created_at"] ?? .null, "email": "", "ip": nil,
            "ips": [], "role": fullRole(account.role),
            "confirmed": true, "approved": .bool(applicant == nil && !sources.spam.isHeld(account.name)),
            "disabled": .bool(account.hasLeft),
            "silenced": .bool(sources.decisions.isLimited(account.name)), "sensitized": false,
            "suspended": .bool(account.standing == .suspended),
            "locale": .text(preferences(of: account.name).language), "invite_request": .text(applicant?.reason),
            "account": self.account(account),
        ]
    }

    /// - Parameters:
    ///   - posts: the reported posts as they were when somebody reported them.
    ///   - resolution: nil if it is unknown who resolved the report.
    func moderatedReport(
        _ report: Report, _ posts: [ReportedStatus], assignedTo moderator: AccountName?, isResolved: Bool,
        _ resolution: AuditRecord?
    ) -> JSON {
        func person(_ name: AccountName?) -> JSON {
            name.flatMap { sources.accounts.account(named: $0) }.map(moderatedAccount) ?? .null
        }
        let (created, resolved) = (time(report.id), resolution.map { time($0.id) })
        return [
            "id": .string(report.id.description), "action_taken": .bool(isResolved),
            "action_taken_at": .text(resolved), "category": .string(report.category),
            "comment": .string(report.comment), "forwarded": false, "created_at": .string(created),
            "updated_at": .string(resolved ?? created), "account": reporter(report),
            "target_account": person(report.name), "assigned_account": person(moderator),
            "action_taken_by_account": person(resolution?.who),
            "statuses": .array(posts.map(reportedStatus)), "collections": [],
            "rules": .array(
                report.rules.map {
                    ["id": .string(String($0.number)), "text": .string($0.text), "hint": "", "translations": [:]]
                }),
        ]
    }

    /// Apps need an account here, so there is one even if the reporter's was deleted.
    private func reporter(_ report: Report) -> JSON {
        moderatedAccount(
            sources.accounts.account(named: report.reporter) ?? Account(id: TupleID(0), name: report.reporter))
    }

    /// The pictures have addresses for moderators, which work even if the post was deleted.
    private func reportedStatus(_ reported: ReportedStatus) -> JSON {
        let pictures = reported.status.original.post.attachments.filter { $0.image.label == nil }
        // A post without pictures has its empty list in a part that is written already.
        guard !pictures.isEmpty, case .object(let members) = status(reported.status) else {
            return status(reported.status)
        }
        return .object(
            members.filter { $0.name != "media_attachments" } + [
                .init("media_attachments", .array(pictures.map(picture)))
            ])
    }
}

/// Mastodon's permissions, as far as there is something like them here.
private struct RolePermissions: OptionSet {
    let rawValue: Int

    static let auditLog = RolePermissions(rawValue: 0x4)
    static let dashboard = RolePermissions(rawValue: 0x8)
    static let reports = RolePermissions(rawValue: 0x10)
    static let federation = RolePermissions(rawValue: 0x20)
    static let settings = RolePermissions(rawValue: 0x40)
    static let users = RolePermissions(rawValue: 0x400)
    static let invites = RolePermissions(rawValue: 0x800)
    static let rules = RolePermissions(rawValue: 0x1000)
    static let inviting = RolePermissions(rawValue: 0x1_0000)
    static let roles = RolePermissions(rawValue: 0x2_0000)
    static let userAccess = RolePermissions(rawValue: 0x4_0000)
    static let userData = RolePermissions(rawValue: 0x8_0000)

    static let moderator: RolePermissions = [
        .dashboard, .reports, .federation, .users, .inviting, .userAccess, .userData,
    ]
    static let admin: RolePermissions = [.moderator, .auditLog, .settings, .invites, .rules, .roles]
}
