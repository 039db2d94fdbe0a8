import TupleSpace

/// News for streams and push notifications.
extension NotificationService {
    /// Whether a post whose tuple is gone has a new one, for example because it got a warning. This server may learn of either change first.
    package func hasMoved(_ id: TupleID) async -> Bool {
        let found = try? await server.read(
            LimitedPost.template(called: id), from: BlogSpaces.limited, timeout: .none, consistency: .local)
        return found?.tuple != nil
    }

    /// The notifications that a change causes, each with its user. Muted and blocked people cause none, nor do posts that the user may not read.
    package func notices(toldBy change: BlogChange) async -> [(user: AccountName, notice: ShownNotification)] {
        guard case .told(let name, let notification) = change else { return [] }
        if let post = notification.post, [.mention, .status, .quote].contains(notification.kind) {
            await waitForPost(of: TupleID(post), by: notification.from)
        }
        // If the user was mentioned by an edit, the notification has the edit's id. This server may have learnt of the edit only now.
        let mention = notification.kind == .mention ? notification.post : nil
        let id = mention.flatMap { post in index.read { $0.mention(of: name, in: post) } } ?? notification.id
        guard let notice = try? await notice(id, for: name) else { return [] }
        return [(name, notice)]
    }

    /// Waits until the index knows everything that the author wrote together with a post, such as its details and the answered post, and all blocks
    /// between the author and others. These come by other streams than the post.
    /// - isChanged: whether the post was edited, so that the index must know its earlier version, too.
    package func waitForPost(of post: TupleID, by author: AccountName, isChanged: Bool = false) async {
        let said = [("reply", 2), ("details", 1), ("quote", 1), ("quote-policy", 1)] + (isChanged ? [("edit", 2)] : [])
        await waitForIndex(
            Self.blocks(of: author)
                + said.map { kind, more in
                    let fields = [Value.string(kind), .name(author), .id(post.rawValue)].map(TemplateField.literal)
                    return (BlogSpaces.relations, Template(fields + Array(repeating: .any, count: more)))
                })
    }

    /// Waits until the index knows who mutes or blocks a user, and whom the user blocks, so that new posts are not shown in spite of a new block.
    package func waitForBlocks(of name: AccountName) async { await waitForIndex(Self.blocks(of: name)) }

    /// Waits until the index knows whom a user follows, and whose notifications the user wants.
    package func waitForWishes(of name: AccountName) async {
        await waitForIndex([
            (BlogSpaces.relations, .strings("follow", name.text, nil)),
            (BlogSpaces.own, .strings(PersonalRecord.Kind.notificationPolicy.rawValue, name.text, nil)),
            (BlogSpaces.own, .strings(PersonalRecord.Kind.acceptedNotifications.rawValue, name.text, nil)),
        ])
    }

    /// Whether one of two people blocks the other, as far as this server knows: see `waitForBlocks`.
    package func isBlocked(_ name: AccountName, _ reader: AccountName) -> Bool {
        index.read { $0.isBlocked(name, reader) }
    }

    private static func blocks(of name: AccountName) -> [(space: String, template: Template)] {
        [.strings("block", nil, name.text), .strings("block", name.text, nil), .strings("mute", nil, name.text)].map {
            (BlogSpaces.own, $0)
        }
    }

    /// Waits until the index has the newest tuple of each kind.
    func waitForIndex(_ kinds: [(space: String, template: Template)]) async {
        // A busy server learns of tuples late. Look again each time: a tuple that still exists will come, but a deleted one never will.
        for _ in 0..<25 where !Task.isCancelled {
            let said = await newest(kinds)
            if await index.wait(until: { state in said.allSatisfy { state.facts[$0] != nil } }) { return }
        }
    }

    private func newest(_ kinds: [(space: String, template: Template)]) async -> [UInt64] {
        // Read all at once: every stream waits for this, and on a busy server each answer takes a moment.
        await withTaskGroup(of: [UInt64].self) { group in
            for (space, template) in kinds {
                group.addTask { [server] in
                    let found = try? await server.readAll(
                        template, from: space, page: Page(limit: 1, order: .newest), consistency: .local)
                    // The index does not keep other tuples that programs wrote there.
                    return found?.tuples.filter { Fact($0.tuple.fields)?.space == space }.map(\.id.rawValue) ?? []
                }
            }
            return await group.reduce(into: []) { $0 += $1 }
        }
    }

    /// Whether a post looks different to this reader than to others: they wrote it, marked it, voted in its poll, have filters or muted threads, or
    /// only they or only others can see the answered post. Posts that quote always do.
    /// - id: the id of a post or a boost.
    package func hasOwnView(of id: TupleID, _ reader: AccountName) -> Bool {
        index.read { state in
            let post = state.boosts[id.rawValue]?.post ?? id.rawValue
            if let parent = state.claims(of: post)?.parent?.post,
                state.isKnown(parent: parent, to: reader) != state.isKnown(parent: parent, to: nil)
            {
                return true
            }
            // Each reader may see another part of the quoted post.
            if state.claims(of: post)?.quoted != nil { return true }
            guard let person = state.person(reader) else { return false }
            return state.author(ofPost: post) == reader || person.bookmarked.contains(post)
                || state.votes[post]?[reader] != nil
                || !(person.records[.filter] ?? [:]).isEmpty || !(person.records[.mutedThread] ?? [:]).isEmpty
                || state.isMarked(post, .favourite, by: reader) || state.isMarked(post, .boost, by: reader)
        }
    }

    /// Whether the post has images.
    package func hasPictures(_ id: TupleID) -> Bool {
        index.read { !($0.details(of: id.rawValue)?.images ?? []).isEmpty }
    }
}
