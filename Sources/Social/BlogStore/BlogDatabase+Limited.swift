import BlogModel
import Localization
import RecordCoding
import TupleSpace

/// The space for posts that not every client may receive. Anybody could write there until it got its policy.
extension BlogDatabase {
    private static let mark = LimitedSpaceMark.layout.template([.choice: .string("closed")])

    /// Prepares the space for the first use.
    package func openLimited() async throws {
        if limitedIsOpen.value { return }
        // The first account resets the policy and deletes the mark. If the space counted as open by then, the next server to start would write a
        // new mark, and delete all posts before it.
        guard try await isSetUp(.linearizable) else { return }
        if try await admin.policy(of: BlogSpaces.limited).policy != BlogPolicies.limited {
            _ = try await admin.setPolicy(BlogPolicies.limited, of: BlogSpaces.limited)
        }
        try await clearLimited()
        limitedIsOpen.set()
    }

    /// Deletes what anybody could write before the space had its policy. The first server writes a mark, and all real posts are newer than that.
    private func clearLimited() async throws {
        let steps: [Transaction.Step] = [
            .absent(space: BlogSpaces.settings, .init(Self.mark)),
            .write(LimitedSpaceMark.layout.fields(choice: .string("closed")), to: BlogSpaces.settings),
        ]
        do throws(Failure) {
            try await submit(BlogTransaction(steps))
        } catch {
            guard error.code == .statementFailed else { throw error }
        }
        let found = try await server.read(
            Self.mark, from: BlogSpaces.settings, timeout: .none, consistency: .linearizable)
        guard let closed = found.tuple?.id else { throw BlogError(.notReady, "Try again in a moment.") }
        let older = Page(limit: 1_000, before: closed)
        for template in [PostTuple.template, DeletedPost.template()] {
            while try await server.takeAll(template, from: BlogSpaces.limited, page: older).more {}
        }
    }
}
