import TupleSpace

extension BlogIndex.State {
    /// Returns a test whether a vote counts. Any program may write votes in its user's name, so the rules are checked here again.
    private func isCounted(in poll: Poll, of post: TupleID) -> (Vote) -> Bool {
        let (isGiven, isForAll) = (isGiven(in: poll, of: post), isForAllMembers(post))
        return { isGiven($0) && (isForAll || canRead(post, .member($0.by))) }
    }

    /// The same test, without the check that the voter may read the post now.
    private func isGiven(in poll: Poll, of post: TupleID) -> (Vote) -> Bool {
        let (author, question) = (author(ofPost: post), poll.question)
        return { vote in
            vote.question == question && clock.time(of: vote.id) < poll.end && vote.by != author
                && poll.allows(vote.choices)
        }
    }

    func results(of poll: Poll, in post: TupleID, for reader: AccountName?) -> PollResults {
        let (author, isCounted) = (author(ofPost: post), isCounted(in: poll, of: post))
        let count = {
            var results = PollResults(poll)
            for vote in (polls.votes[post] ?? [:]).values where isCounted(vote) {
                results.voters += 1
                for choice in vote.choices { results.votes[choice] += 1 }
            }
            return results
        }
        var results = isForAllMembers(post) ? polls.known.results(of: poll, in: post, by: author, count) : count()
        if let reader, let own = polls.votes[post]?[reader], isCounted(own) { results.ownChoices = own.choices }
        results.isOpenToReader = reader != nil && reader != author && results.ownChoices.isEmpty
        return results
    }

    /// Adds the totals of a remote poll. They include the local votes from before they arrived, unless these were still on their way.
    func addTotals(of origin: RemoteOrigin, in post: TupleID, to results: inout PollResults) {
        guard origin.totals.count == results.votes.count + 1, let counted = origin.counted else { return }
        var totals = origin.totals
        let isCounted = isCounted(in: results.poll, of: post)
        for vote in (polls.votes[post] ?? [:]).values where clock.time(of: vote.id) > counted && isCounted(vote) {
            for index in [0] + vote.choices.map({ $0 + 1 }) { totals[index] += 1 }
        }
        (results.voters, results.votes) = (
            max(results.voters, totals[0]), zip(results.votes, totals.dropFirst()).map { max($0, $1) }
        )
    }

    /// The user's posts with polls in which others voted.
    func polls(by name: AccountName) -> [TupleID] {
        polls.votes.keys.filter { author(ofPost: $0) == name }
    }

    // MARK: - The end of polls

    /// Notifies the authors and voters of polls that have ended.
    mutating func endPolls(upTo now: WallTime) {
        polls.forgetEnds(upTo: now - BlogLimits.finalTotalsWindow)
        // All polls are handled now. If some were left over when the index is built, they would count as news a second later.
        while case let due = polls.ends.due(at: now), !due.isEmpty {
            for (post, end) in due {
                polls.schedule(end: end, of: post, isPresent: false)
                notifyOfEnd(end, ofPollIn: post)
                if federation.isOn, federation.posts[post] == nil, now.since(end) < BlogLimits.finalTotalsWindow {
                    polls.noteEnd(end, of: post)
                }
            }
        }
    }

    private mutating func notifyOfEnd(_ end: WallTime, ofPollIn post: TupleID) {
        guard let author = author(ofPost: post), let poll = details(of: post)?.poll, poll.end == end else { return }
        let id = NotificationID(pollEnd: clock.firstID(at: end), post: post)
        let notification = BlogNotification(id: id, kind: .poll, from: author, post: post, pollEnd: end)
        // Whether a voter may still see the post is checked when the notification is read.
        let voters = (polls.votes[post] ?? [:]).values.filter(isGiven(in: poll, of: post)).map(\.by)
        for name in [author] + voters { notify(name, notification) }
    }
}

extension BlogIndex {
    /// Notifies people of the polls that have ended by now.
    package func endPolls(upTo now: WallTime) {
        // This runs every second, and a change would have to wait for readers of the disk.
        guard read({ !$0.polls.ends.due(at: now, limit: 1).isEmpty }) else { return }
        change { $0.endPolls(upTo: now) }
    }
}
