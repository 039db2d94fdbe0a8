import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// The post form. It leads back when the post is made. Otherwise, it is shown again with everything that the user
/// typed.
struct PostingRoutes: PageArea {
    let parts: PageParts
    private var refusedPosts: RefusedPosts { RefusedPosts(parts: parts) }

    func addRoutes(to routes: inout Routes) {
        routes.on(.post, "/posts") { try await post($0) }
    }

    private func post(_ context: RequestContext) async throws -> Response {
        _ = try context.query()
        let (form, viewer) = try await readPostForm(context)
        var entered = EnteredPost(form, viewer, sentTo: context.origin)
        // Whatever the form says, nobody replies to a private message in public by accident.
        let isPrivate = entered.to != nil || entered.inReplyTo.map(timelines.isDirect) ?? false
        if isPrivate { entered.choice.visibility = .direct }
        var pictureProblems: [String] = []
        if !viewer.choosesName {
            let user = try await author(of: entered, form, context, viewer)
            entered.user = user.name.text
            do {
                pictureProblems = try await attachments.addPictures(to: &entered, form, of: user, viewer.say)
            } catch let failure as Failure {
                return await refusedPosts.failed(entered, failure, viewer)
            }
            do {
                entered.quoted = try await postForms.quoted(entered.quotes, by: user)
            } catch let problem as BlogError where problem.kind == .notFound {
                // The user may still post the text without the quote.
                entered.quotes = nil
                return await refusedPosts.refused(entered, [], others: [viewer.say(problem)], viewer, status: .notFound)
            }
        }
        var recipientProblems: [String] = []
        if let to = entered.to {
            (entered.recipients, recipientProblems) = try await messageRecipients.recipients(to, context.origin, viewer)
            if to.allSatisfy(\.isWhitespace), entered.inReplyTo == nil {
                recipientProblems = [viewer.say("Enter at least one name.")]
            }
            if let answered = entered.inReplyTo, !timelines.isDirect(answered) {
                // The first message was deleted while the user wrote. The conversation goes on.
                entered.inReplyTo = await messageRecipients.firstMessage(onPage: entered.back, viewer) ?? answered
            }
        }
        // The microblog chooses the topic for a signed-in user who names none: a reply may keep its parent's.
        let topic = viewer.user != nil && entered.topic.isEmpty ? PostTopic.none.text : entered.usedTopic
        // A post with pictures or a quote needs no text.
        let isBlank = entered.message.allSatisfy(\.isWhitespace)
        let hasWords = !isBlank || entered.pictures.isEmpty && entered.quoted == nil
        let text = isBlank ? entered.message : entered.text
        let problems = PostRules.problems(user: entered.user, topic: topic, message: text, limit: viewer.postLength)
            .filter { hasWords || $0.field != .message }
        await addressParts(of: &entered, viewer)
        let others = recipientProblems + threadProblems(entered, viewer)
        guard problems.isEmpty, pictureProblems.isEmpty, others.isEmpty else {
            return await refusedPosts.refused(entered, problems, pictures: pictureProblems, others: others, viewer)
        }
        return try await publish(entered, context, viewer)
    }

    /// The people who can read the first post of a closed thread can read the later ones only if those mention them.
    private func addressParts(of entered: inout EnteredPost, _ viewer: Viewer) async {
        guard entered.choice.visibility.isClosed, !entered.parts.isEmpty, let user = viewer.user else { return }
        // If the first post has no audience, posting reports that.
        let people = (try? await posts.audience(of: draft(entered, by: user), as: user).people) ?? []
        let names = people.filter { $0 != user.name }.compactMap { name -> AccountName? in
            guard let account = accounts.account(named: name), account.remote != nil else { return name }
            return accounts.holdsHandle(account) ? account.handle : nil
        }
        for (index, part) in entered.parts.enumerated() {
            entered.parts[index].text = EnteredPost.mentioning(names, in: part.text, isMarkdown: entered.isMarkdown)
        }
    }

    /// Checks all parts of a thread before the first one is posted.
    private func threadProblems(_ entered: EnteredPost, _ viewer: Viewer) -> [String] {
        guard !entered.parts.isEmpty else { return [] }
        let say = viewer.say
        if entered.schedule.isSet {
            return [say("A thread cannot be scheduled. Remove the time or the further posts.")]
        }
        if entered.isProcessing || entered.parts.flatMap(\.pictures).contains(where: \.isProcessing) {
            return [say("Your file is still being converted. Press Post again in a moment.")]
        }
        return entered.parts.enumerated().flatMap { index, part in
            // A post with files needs no text.
            PostRules.problems(
                user: entered.user, topic: PostTopic.none.text, message: part.text, limit: viewer.postLength
            )
            .filter { $0.field != .message || part.pictures.isEmpty || !part.text.allSatisfy(\.isWhitespace) }
            .map { say("Post \(index + 2): \(say($0))") }
        }
    }

    /// Posts each part of a thread in turn. If one fails, the form comes back with that part and the later ones.
    private func publish(_ first: EnteredPost, _ context: RequestContext, _ viewer: Viewer) async throws -> Response {
        var entered = first
        do {
            if let user = viewer.user, first.schedule.isSet || first.isProcessing {
                return try await schedule(first, context, as: user, viewer.say)
            }
            let (id, visibility) = try await post(first, viewer)
            // The microblog may have given the first post fewer readers than the form asked for.
            entered.choice.visibility = visibility
            let published = entered
            var last = id
            while let rest = entered.rest(after: last) {
                entered = rest
                last = try await post(rest, viewer).id
            }
            return try await posted(id, published, context, viewer)
        } catch let problem as PostError {
            return await refusedPosts.refused(entered, [problem], viewer)
        } catch let failure as Failure {
            return await refusedPosts.failed(entered, failure, viewer)
        } catch let problem as BlogError
            where problem.kind == .notFound && entered.inReplyTo != nil && entered.quoted == nil
        {
            return await refusedPosts.refused(lostAnswer: entered, viewer)
        } catch let problem as BlogError {
            return await refusedPosts.refused(
                entered, [], others: [viewer.say(problem)], viewer, status: APIError(problem).status)
        }
    }

    private func readPostForm(_ context: RequestContext) async throws -> (Parameters, Viewer) {
        let viewer = try await viewers.viewer(context)
        guard ["application/x-www-form-urlencoded", "multipart/form-data"].contains(context.mediaType) else {
            throw APIError(.unsupportedMediaType, "unsupported-media-type", "a form must be sent as browsers do")
        }
        let form: Parameters
        if !viewer.choosesName {
            form = try await attachments.formWithFiles(context, by: viewer.user)
        } else {
            form = try await Parameters.read(context)
        }
        guard form.textBytes <= GatewayLimits.postFormBytes else {
            throw APIError(
                .contentTooLarge, "too-large", "the text fields are larger than \(GatewayLimits.postFormBytes) bytes")
        }
        // Without accounts, a form that names its author is posted under that name, also in a demo.
        let isNamed = !viewer.hasAccounts && form["user"] != nil
        return (form, isNamed ? Viewer(hasAccounts: false, say: viewer.say, seesServers: viewer.seesServers) : viewer)
    }

    /// Returns the signed-in user, if the form was made for their session.
    /// - Throws: a page with the form again, and everything that the user typed.
    private func author(
        of entered: EnteredPost, _ form: Parameters, _ context: RequestContext, _ viewer: Viewer
    ) async throws -> SignedInUser {
        // The page's script keeps the pictures itself.
        let hasNewPictures = !context.isSentByScript && form.uploads.values.contains { !$0.isEmpty }
        guard let user = viewer.user else {
            throw ResponseInstead(
                await refusedPosts.refused(
                    entered, viewer.say("You are signed out"),
                    viewer.say("Sign in on another page, then press Post here: your text is still there."),
                    losesPictures: hasNewPictures, viewer))
        }
        do {
            try await webSessions.check(form, user)
        } catch let error as APIError where error.code == "old-form" {
            // Another site's form may have led the user here. Show its content, and post it only when the user presses the button of our own form.
            var entered = entered
            entered.user = user.name.text
            let problems = try? await attachments.addPictures(
                to: &entered, form, of: user, isConfirmed: false, viewer.say)
            throw ResponseInstead(
                await refusedPosts.refused(
                    entered, viewer.say("Press Post again"),
                    viewer.say("You have signed in as \(user.name) since this form was made."),
                    losesPictures: hasNewPictures && problems != [], viewer))
        }
        return user
    }

    private func draft(_ entered: EnteredPost, by user: SignedInUser) throws -> Draft {
        let origin = entered.origin
        var draft = Draft(
            message: origin.withLocalNames(entered.text, isMarkdown: entered.isMarkdown),
            topic: entered.group?.topic ?? (entered.topic.isEmpty ? nil : entered.topic),
            inReplyTo: entered.inReplyTo)
        draft.choice = entered.audience.audience
        draft.quoted = entered.quoted.map(origin.address)
        draft.quotePolicy = entered.quotePolicy
        draft.details.replyPolicy = entered.replyPolicy
        draft.details.isMarkdown = entered.isMarkdown
        draft.details.warning = entered.warning
        draft.details.attachments = entered.pictures.map(\.image)
        let preferences = accounts.preferences(of: user.name)
        draft.details.language = entered.language ?? preferences.language
        draft.details.isSensitive = preferences.isSensitive && !entered.pictures.isEmpty
        draft.details.question = try entered.poll.poll(from: clock.now).map { .poll($0) }
        return draft
    }

    /// The draft, which can now be posted only for the readers that the form showed.
    private func confirmedDraft(_ entered: EnteredPost, by user: SignedInUser) async throws -> Draft {
        var draft = try draft(entered, by: user)
        draft.expected = try await formReaders.confirmedAudience(of: draft, entered, by: user)
        return await continuingConversation(draft, with: entered.recipients, by: user) ?? draft
    }

    /// A new message as a reply in the conversation with its recipient; nil if there is none with the same readers.
    private func continuingConversation(
        _ draft: Draft, with recipients: [AccountName], by user: SignedInUser
    ) async -> Draft? {
        guard draft.inReplyTo == nil, let known = messageRecipients.conversation(with: recipients, of: user),
            let audience = try? await posts.audience(of: draft, as: user),
            audience.people.count(where: { $0 != user.name }) == 1
        else { return nil }
        var reply = draft
        reply.inReplyTo = known.first
        // The first message may be the user's own, and the text names the recipient anyway.
        reply.addressesParent = false
        return (try? await posts.audience(of: reply, as: user)) == audience ? reply : nil
    }

    private func post(_ entered: EnteredPost, _ viewer: Viewer) async throws -> (id: TupleID, visibility: Visibility) {
        let key = entered.idempotencyKey
        if let user = viewer.user {
            let status = try await posts.publish(try await confirmedDraft(entered, by: user), as: user, key: key)
            return (status.id, status.original.post.visibility)
        }
        let result = try await PostStore(store: store).post(
            user: entered.user, topic: entered.usedTopic, message: entered.message, key: key)
        positions.advance(to: result.position)
        return (result.id, entered.choice.visibility)
    }

    /// Stores a post for its time, or for the end of its video's conversion, and leads to the list of such posts.
    private func schedule(_ entered: EnteredPost, _ context: RequestContext, as user: SignedInUser, _ say: Language)
        async throws -> Response
    {
        let (draft, key) = (try await confirmedDraft(entered, by: user), entered.idempotencyKey)
        let notice: String
        if let time = try entered.schedule.moment(after: clock.now) {
            _ = try await posts.schedule(draft, at: time, as: user, key: key)
            notice = say("Your post is scheduled.")
        } else {
            _ = try await posts.postWhenProcessed(draft, as: user, key: key)
            notice = say("Your file is being converted. The post will be published as soon as it is ready.")
        }
        return Response.forScript(
            try await flash.send(FlashMessage(notice), with: .redirect("/scheduled"), to: user, context), context)
    }

    /// Leads back to where the user was, at the new post if it is there. If the form names no page, leads to one that shows the post.
    private func posted(
        _ id: TupleID, _ entered: EnteredPost, _ context: RequestContext, _ viewer: Viewer
    ) async throws -> Response {
        let start = viewer.beginsOnHome ? "/home" : "/"
        let fallback =
            entered.inReplyTo.map { "/posts/\($0)#post-\(id)" }
            ?? (entered.choice.visibility == .public ? start : "/posts/\(id)")
        let back = WayBack.own(entered.back)
        // The latest posts include none for followers or named people. Without the new post, people would not know whether it was posted.
        let isShown =
            !entered.back.isEmpty && (entered.choice.visibility == .public || !["/", PagePath.latest].contains(back))
        var response = Response.redirect(isShown ? "\(back == "/" ? start : back)#post-\(id)" : fallback)
        if entered.to != nil, let user = viewer.user {
            // A message is in its conversation.
            let path = messageRecipients.path(ofMessage: id, for: user)
            response = .redirect(path)
            // The script gets the message with the response. If that fails, it loads the conversation itself.
            if context.isSentByScript, let conversation = timelines.conversation(with: id, of: user),
                back == "/messages/\(conversation)",
                let last = try? await ConversationPages(parts: parts).lastMessages(of: conversation, viewer, user)
            {
                response = last
                response.headers[.location] = path
            }
        } else if let user = viewer.user, !entered.back.isEmpty {
            response = try await flash.send(FlashMessage(viewer.say("Posted")), with: response, to: user, context)
        }
        return Response.forScript(response, context)
    }
}
