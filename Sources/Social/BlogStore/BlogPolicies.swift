import BlogModel
import TupleSpace

/// The policies of the microblog's spaces, once there are accounts. They are checked when a command is applied, so they hold for every client.
package enum BlogPolicies {
    /// The topic in any spelling: its rights are also stored under the folded name.
    private static let topic = Condition.Part.folded(1)
    private static let server = Condition.user(BlogSpaces.server)
    /// The second field of a tuple names its owner.
    private static let ownersOnly = Rule([[.fieldIsCaller(1), server]])
    private static let serverOnly = Rule([[server]])
    private static let owners = Rule([[.fieldIsCaller(0), server]])

    package static let all: [(space: String, policy: Policy)] = [
        (BlogSpaces.posts, posts),
        (BlogSpaces.relations, Policy(write: ownersOnly, read: ownersOnly, take: ownersOnly)),
        (BlogSpaces.own, Policy(write: ownersOnly, read: ownersOnly, take: ownersOnly)),
        (BlogSpaces.accounts, Policy(write: serverOnly, take: serverOnly)),
        (BlogSpaces.sessions, Policy(write: serverOnly, read: ownersOnly, take: serverOnly)),
        // Servers check the bytes of a picture before they write it.
        (BlogSpaces.media, Policy(write: serverOnly, read: owners, take: serverOnly)),
        // `openLimited` replaces this policy.
        (BlogSpaces.limited, Policy(write: serverOnly, read: owners, take: serverOnly)),
        (BlogSpaces.credentials, closed), (BlogSpaces.topics, closed), (BlogSpaces.settings, closed),
        (BlogSpaces.invitations, closed), (BlogSpaces.reports, closed), (BlogSpaces.audit, closed),
        // Adaptors write their addresses here, for clients that know no accounts.
        ("names", Policy(write: Rule([[.fieldIsCaller(0)]]), take: Rule([[.fieldIsCaller(0)]]))),
    ]

    /// The policy for posts that not every client may receive. The second condition on writing adds nothing to the first, but older servers cannot
    /// read it and refuse the policy. So nobody can write such a post while a server is left that would show it to everybody.
    ///
    /// Programs read their user's posts, but not those in a private group that the user is no longer in: owners write into its events.
    static let limited = Policy(
        write: limitedUpToLevel12.write,
        read: Rule([
            [.fieldIsCaller(0), server],
            [
                server, .absent(space: BlogSpaces.topics, [.value(.string(TopicRight.isPrivate)), topic]),
                .exists(space: BlogSpaces.topics, [.value(.string(TopicRight.reader)), topic, .caller]),
            ],
        ]),
        take: serverOnly)

    /// The policy that releases up to 0.5.0 stored. `openLimited` replaces it.
    static let limitedUpToLevel12 = Policy(
        write: Rule([[server], [server, .absent(space: BlogSpaces.topics, [topic])]]), read: owners, take: serverOnly)

    /// The policy of every other space, before `ProgramAccess` closes it to members.
    package static let fallback = Policy(write: .signedIn, read: .signedIn, take: .signedIn)

    /// An adaptor acts as a member, and keeps one tuple under that name. Programs may use a space of the same name.
    package static let adaptors: Policy = {
        let rule = Rule([[.fieldIsCaller(0)] + programs])
        return Policy(write: rule, read: rule, take: rule)
    }()

    /// The role of the tokens that operators create.
    package static let programRole = "program"
    /// The clause that keeps members out of programs' spaces.
    package static let programs: [Condition] = [.role(programRole), .role(TokenRecord.adminRole), server]

    private static let closed = Policy(write: serverOnly, read: serverOnly, take: serverOnly)

    private static let posts = posts(of: topic)

    /// Admins' tokens and operators may write posts in other users' names, to import them from another service.
    private static func posts(of topic: Condition.Part) -> Policy {
        Policy(
            write: Rule([
                [.fieldIsCaller(0), .role(TokenRecord.adminRole)],
                [
                    .absent(space: BlogSpaces.topics, [.value(.string(TopicRight.restricted)), topic]),
                    .exists(space: BlogSpaces.topics, [.value(.string(TopicRight.poster)), topic, .caller]),
                    .role(TokenRecord.adminRole),
                ],
            ]),
            read: Rule([
                [
                    .absent(space: BlogSpaces.topics, [.value(.string(TopicRight.isPrivate)), topic]),
                    .exists(space: BlogSpaces.topics, [.value(.string(TopicRight.reader)), topic, .caller]),
                    .fieldIsCaller(0), server,
                ]
            ]),
            take: Rule([[.fieldIsCaller(0), .role(TokenRecord.adminRole), server]]))
    }

    /// Whether servers set this policy, as opposed to an admin.
    package static func isBuiltIn(_ policy: Policy?, of space: String) -> Bool {
        let later = [(BlogSpaces.limited, limited), (BlogSpaces.adaptors, adaptors)]
        return (all + former + later + [(BlogSpaces.limited, limitedUpToLevel12)]).contains {
            $0.space == space && $0.policy == policy
        }
    }

    /// The policies of programs up to feature level 5, where they differ from today's. `AccountService.renewPolicies` replaces them.
    package static let former: [(space: String, policy: Policy)] = [
        (BlogSpaces.posts, posts(of: .field(1))),
        (BlogSpaces.media, Policy(write: owners, read: owners, take: serverOnly)),
    ]
}
