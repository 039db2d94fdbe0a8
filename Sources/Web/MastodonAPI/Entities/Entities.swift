import Microblog
import TupleJSON
import TupleSpace
import WebBasics

/// Makes the entities of the Mastodon API. They must be complete, because clients fail if a member is missing.
struct Entities: Sendable {
    let sources: EntitySources
    /// The beginning of this server's addresses, as the client used it: `http://host:port`.
    let origin: String
    /// The user who reads the entities, or nil if nobody is signed in.
    var reader: Reader?
    /// The user for whose session the addresses of private pictures are signed.
    var signer: SignedInUser?
    /// See `SignedInUser.knowsBlur`.
    var knowsBlur: Bool
    /// The `Accept-Language` header of the request.
    var languages: String
    /// Whether a visitor gets the entities. `reader` does not tell, because members share some texts.
    var isForOutsider: Bool
    let hashedOrigin: HashedOrigin

    init(
        sources: EntitySources, origin: String, reader: Reader? = nil, signer: SignedInUser? = nil,
        knowsBlur: Bool = true, languages: String = "", isForOutsider: Bool = false
    ) {
        self.isForOutsider = isForOutsider
        self.signer = signer
        self.sources = sources
        self.origin = origin
        self.reader = reader
        self.knowsBlur = knowsBlur
        self.languages = languages
        hashedOrigin = HashedOrigin(origin)
    }

    /// The preferences of a user. As in Mastodon, there is always a language.
    func preferences(of name: AccountName) -> Preferences {
        var preferences = sources.accounts.preferences(of: name)
        preferences.language = preferences.language ?? PostLanguages.first(of: languages) ?? PostLanguages.fallback
        return preferences
    }

    func time(_ id: TupleID) -> String {
        Timestamp.precise(id.isTime ? sources.clock.time(of: id) : .epoch)
    }
}

extension SignedInUser {
    /// Whether the user's app knows filters that only hide pictures. Ice Cubes cannot read a page that contains one, so it gets a filter that warns.
    var knowsBlur: Bool { session.application != "IceCubesApp" }
}

extension TupleID {
    /// Whether the id belongs to a tuple. Accounts that are made up for people without one have higher ids.
    fileprivate var isTime: Bool { rawValue < 1 << 62 }
}
