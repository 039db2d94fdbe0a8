import HTTPServer
import Microblog
import MicroblogHTTP
import TupleSpace

/// The results of a search.
struct SearchResults {
    var accounts: [Account] = []
    var statuses: [Status] = []
    var topics: [TopicSummary] = []

    var isEmpty: Bool { accounts.isEmpty && statuses.isEmpty && topics.isEmpty }
}

/// Finds what an address or a full name leads to.
struct AddressResolver: APIPart {
    let parts: APIParts

    /// Finds the person, post or topic at an address of this site, if the reader can see it.
    func resolve(_ address: PagePath.Target, _ call: Call) async throws -> SearchResults {
        guard call.offset == 0 else { return SearchResults() }
        switch address {
        case .person(let name):
            guard let account = accounts.account(named: name, for: call.member) else {
                // This site has a page for every remote user, too, even one that it does not know yet.
                guard name.isRemote, call.parameters.flag("resolve") else { return SearchResults() }
                return try await find(name.text, call, "read:search") ?? SearchResults()
            }
            return SearchResults(accounts: [account])
        case .post(let id): return SearchResults(statuses: try await timelines.statuses([id], for: call.reader))
        case .topic(let name):
            let topic = timelines.topic(name, for: call.reader, now: clock.now).summary
            return SearchResults(topics: [topic])
        }
    }

    /// Finds the person or post with this full name or URL at another instance.
    ///
    /// If there is none, the results are empty, and there is no error. Apps ask this for links that people tap, and open the link in a browser if they get
    /// nothing. Some would show the error first. The search on the page tells the reason.
    /// - Parameter scope: the right that the user must have given to the app. Without it, nothing is found.
    /// - Returns: nil if the text is neither, or if nobody is signed in.
    func find(_ text: String, _ call: Call, _ scope: String) async throws -> SearchResults? {
        guard let user = call.user, user.session.scopes.allow(scope) else { return nil }
        guard call.offset == 0 else { return SearchResults() }
        let finding: RemoteFinding?
        do { finding = try await federation.find(text, by: user) } catch is BlogError { return SearchResults() }
        switch finding {
        case .person(let name): return SearchResults(accounts: [accounts.account(named: name)].compactMap { $0 })
        case .post(let id): return SearchResults(statuses: try await timelines.statuses([id], for: call.reader))
        case .nothing, .silence: return SearchResults()
        case nil: return nil
        }
    }
}
