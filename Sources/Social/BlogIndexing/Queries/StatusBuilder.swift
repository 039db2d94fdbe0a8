import BlogModel
import Federation
import TupleSpace

/// Adds the index's data to a post or an account: counts, pictures, and the reader's own marks. It runs for each post
/// of a timeline, under the lock. The caller must have checked with `ReadAccess` that the reader may read the post.
package struct StatusBuilder {
    let state: BlogIndex.State

    package func counts(of name: AccountName) -> AccountCounts {
        let hidden = state.followers.hiddenCounts(of: name)
        var counts = AccountCounts(followers: (state.followers[name]?.count ?? 0) - hidden.followers)
        guard let number = state.people.number(of: name) else { return counts }
        // Do not copy the person out of the array: the record is large.
        counts.posts = state.people[number].posts.count - state.people[number].closedPosts
        counts.following = state.people[number].following.count - hidden.following
        counts.lastPost = state.audiences.newestForAll(by: number)
        return counts
    }

    package func status(_ copy: ReportedPost) -> ReportedStatus {
        var post = copy.post
        post.complete(in: state)
        var status = status(post, for: nil)
        if case .post(var content) = status.content {
            content.attachments = content.details.attachments.map {
                $0.proxied(in: copy.tuple, of: copy.post.user, state.settings.secret)
                    ?? state.pictureAccess.shown($0, inReportedPostOf: copy.post.user)
            }
            status.content = .post(content)
        }
        let id = copy.post.id
        let isEdited = state.claims.all(of: id)?.edited.map { $0 > copy.tuple } ?? false
        let change: ReportedStatus.Change? = state.posts[id] == nil ? .deleted : isEdited ? .edited : nil
        if copy.id != copy.post.id {
            status = Status(id: copy.id, account: state.author(copy.about), content: .boost(status))
        }
        return ReportedStatus(status: status, change: change)
    }

    /// - Parameter post: a complete one.
    package func status(_ post: Post, for reader: Reader?) -> Status {
        var view = PostContent(topic: post.topic, message: post.message, audience: post.audience)
        let claims = state.people.number(of: post.user).flatMap { state.claims.all(of: post.id, by: $0) }
        view.details = post.details
        if !post.details.attachments.isEmpty, !state.federation.refusesPictures(of: post.user) {
            view.attachments = post.details.attachments.map {
                $0.proxied(in: post.id, of: post.user, state.settings.secret)
                    ?? state.pictureAccess.shown($0, of: post.user, for: reader.name)
            }
        }
        view.remote = post.remote
        view.written = post.remote?.written
        // A remote reply has the address of its parent, for the case that the parent is not stored.
        if let parent = claims?.parent, state.posts[parent.post] != nil { view.remote?.answers = nil }
        view.results = view.details.question.map { state.voteCounts.results(of: $0, in: post.id, for: reader.name) }
        if let group = state.groups.id(of: post), post.visibility != .direct {
            // Whoever may read somebody else's post in a group may read the group, too.
            let readsGroup = post.topic.isGroup && reader.map { $0.name != post.user } ?? false
            view.group =
                (readsGroup ? state.topicRights[group.topic]?.label : nil)
                ?? state.groups.label(of: group, for: reader.name)
            if reader.name == post.user, view.details.event != nil || view.details.news != nil {
                view.readerState[.isKeptByGroup] = state.events.isKeptByGroup(post.id)
            }
            if let reader, state.groups.id(ofPost: post.id, ownedBy: reader) != nil {
                view.readerState[.isInOwnedGroup] = true
                view.readerState[.isPinnedInGroup] = state.groups.isPinned(post.id, in: group)
            }
        }
        addPermissions(of: post, claims, for: reader, to: &view)
        if let quote = claims?.quoted.map({ state.quoteRules.quote(of: $0, in: post.id, for: reader) }) {
            view.quote = quote
            // The address of a hidden post is of no use.
            if !quote.isReadable {
                view.message = view.details.message(view.details.ownText(of: post.message, quoting: quote.post))
            }
        }
        view.card = state.previewCards.card(of: post.id)
        view.awaitsCard = state.previewCards.awaitsCard(post.id)
        if let parent = claims?.parent {
            let account = state.author(parent.author)
            // A post that is hidden from the reader does not reveal its author.
            let other = parent.author == post.user ? state.threads.addressee(of: post.id) : nil
            let addressee = other.flatMap {
                state.audiences.isKnown(parent: $0.post, to: reader) ? state.author($0.author).id : nil
            }
            view.parent = .init(post: parent.post, account: account, addressee: addressee ?? account.id)
            view.inheritsTopic = state.hashtags.inherits(post.topic.key, from: parent.post)
        }
        view.readerState[.isParentGone] =
            claims?.parent.map { !state.audiences.isKnown(parent: $0.post, to: reader) } ?? false
        view.edited = claims?.edited
        view.quotes = state.quoteRules.quoteCount(of: post.id, for: reader.name)
        let person = reader.flatMap { state.people.number(of: $0.name) }
        if state.marks.contains(post.id) {
            view.replies = state.threads.replyCount(of: post.id, for: reader.name)
            view.boosts = max(
                0, state.reactions.shownCount(.boost, on: post.id) - state.federation.closedBoostCount(of: post.id))
            if view.details.boostRule != nil {
                let everybody = state.commonAccess(amongMembers: true)
                view.boosts = state.marks.all(.boost, on: post.id).count { everybody.allows($0.id) }
            }
            view.favourites = state.reactions.shownCount(.favourite, on: post.id)
            if state.outsiders.include(reader) {
                view.boosts = max(0, view.boosts - state.outsiders.hiddenCount(.boost, on: post.id))
                view.favourites -= state.outsiders.hiddenCount(.favourite, on: post.id)
            }
            view.readerState[.isFavourite] =
                person.flatMap { state.marks.id(of: .favourite, by: $0, on: post.id) } != nil
            view.readerState[.isBoosted] = person.flatMap { state.marks.id(of: .boost, by: $0, on: post.id) } != nil
        }
        if let reader, let person {
            view.readerState[.isBookmarked] = state.reactions.hasBookmarked(post.id, person: person)
            view.readerState[.isAuthorMuted] = state.people.mutes(person, post.user)
            if let personal = state.personal[reader.name] {
                view.readerState[.isPinned] = post.user == reader.name && personal.pins[post.id] != nil
                view.readerState[.isMuted] =
                    !personal.mutedThreads.isEmpty
                    && personal.mutedThreads[state.threads.beginning(ofThreadWith: post.id)] != nil
            }
        }
        view.mentioned = state.mentions.accounts(in: post)
        // A stranger could otherwise mention names, and see which ones are members.
        if post.remote != nil { view.mentioned.removeAll { state.outsiders.hide($0.name, from: reader) } }
        view.visibilityForApps = post.audience.visibilityForApps(on: state.members.access)
        view.emoji = state.emoji.all(in: post)
        if let origin = post.remote { addCounts(of: origin, post.id, to: &view) }
        return Status(id: post.id, account: state.author(post.user), content: .post(view))
    }

    private func addPermissions(
        of post: Post, _ claims: PostClaims.Metadata?, for reader: Reader?, to view: inout PostContent
    ) {
        let id = post.id
        // The label already tells that not all members can read the post, which saves a check of access.
        view.quotePolicy = view.group?.isOpen == false ? .nobody : state.quoteRules.quotePolicy(of: post, claims)
        if let rule = view.details.quoteRule, !view.visibility.isClosed {
            view.manualQuotePolicy = rule.manual
        }
        if let parent = claims?.parent, parent.author.isRemote {
            view.awaitsApproval = state.replyRules.permission(ofReply: id, to: parent.post) == .needsApproval
        }
        guard let reader else { return }
        let quoting = state.quoteRules.permission(toQuote: id, for: reader.name, by: view.quotePolicy)
        view.readerState[.mayQuote] = quoting != .refused
        view.readerState[.mustAskToQuote] = quoting == .needsApproval
        view.readerState[.mayNotReply] =
            view.details.replyRule != nil && state.replyRules.permission(toReplyTo: id, for: reader.name) == .refused
        guard view.details.boostRule != nil else { return }
        let boost = state.reactions.id(of: .boost, by: reader.name, on: id)
        let boosting = state.boostRules.permission(toBoost: id, for: reader.name, boost)
        view.readerState[.mayNotBoost] = boosting == .refused
        view.readerState[.mustAskToBoost] = boosting == .needsApproval
    }

    /// The post's own instance knows of more reactions, but not of the local ones since it told its numbers.
    private func addCounts(of origin: RemoteOrigin, _ id: TupleID, to view: inout PostContent) {
        func total(_ kind: MarkTable.Kind, here: Int, there: Int) -> Int {
            guard here > 0, there > 0 else { return max(here, there) }
            let later = state.marks.all(kind, on: id).count {
                !state.people.name(of: $0.person).isRemote && state.clock.time(of: $0.id) >= origin.reacted ?? .epoch
            }
            return max(here, there + min(here, later))
        }
        view.favourites = total(.favourite, here: view.favourites, there: origin.likes)
        view.boosts = total(.boost, here: view.boosts, there: origin.boosts)
        guard var results = view.results else { return }
        state.voteCounts.addTotals(of: origin, in: id, to: &results)
        view.results = results
    }
}
