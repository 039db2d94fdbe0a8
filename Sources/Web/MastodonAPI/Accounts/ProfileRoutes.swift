import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import Pictures
import TupleJSON
import TupleSpace

/// A user's own profile and preferences.
struct ProfileRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/accounts/verify_credentials", needs: "profile") { call, user in
            // Apps ask this whenever they start.
            await pushTokens.learn(call.context.applicationToken, of: user)
            return call.respond(call.entities.ownAccount(user.account))
        }
        routes.onUpload(.patch, "/api/v1/accounts/update_credentials", needs: "write:accounts") { call, user in
            call.respond(call.entities.ownAccount(try await updateProfile(call, user)))
        }
        // The same as the two above, in the form of Mastodon 4.6.
        routes.on(.get, "/api/v1/profile", needs: "profile") { call, user in
            call.respond(call.entities.profile(user.account))
        }
        routes.onUpload(.patch, "/api/v1/profile", needs: "write:accounts") { call, user in
            call.respond(call.entities.profile(try await updateProfile(call, user)))
        }
        let places: [(String, any WritableKeyPath<Profile, TupleID?> & Sendable)] = [
            ("avatar", \.avatar), ("header", \.header),
        ]
        for (name, path) in places {
            routes.on(.delete, "/api/v1/profile/\(name)", needs: "write:accounts") { call, user in
                var profile = user.account.profile
                profile[keyPath: path] = nil
                return call.respond(call.entities.ownAccount(try await accounts.update(profile, of: user)))
            }
        }
        routes.on(.get, "/api/v1/preferences", needs: "read:accounts") { call, user in
            call.respond(call.entities.preferences(call.entities.preferences(of: user.name)))
        }
    }

    private func updateProfile(_ call: Call, _ user: SignedInUser) async throws -> Account {
        let parameters = call.parameters
        guard parameters.all("attribution_domains").allSatisfy(\.isEmpty) else {
            throw APIError.invalid("there are no previews of articles here that could name their author")
        }
        // Check everything before the first change.
        let former = accounts.preferences(of: user.name)
        var preferences = try former.changed(by: parameters)
        // Apps save all that they read, also the language that stands in for none.
        if former.language == nil, preferences.language == call.entities.preferences(of: user.name).language {
            preferences.language = nil
        }
        var profile = user.account.profile.changed(by: parameters)
        // The same holds for the user name, which stands in for an empty display name.
        if user.account.profile.displayName.isEmpty, profile.displayName == user.account.handle.text {
            profile.displayName = ""
        }
        profile = try profile.checked()
        try await pictures.addPictures(parameters, to: &profile, as: user, limits)
        try await accounts.set(preferences, as: user)
        guard profile != user.account.profile else {
            accounts.verifyLinks(of: user.account)
            return user.account
        }
        return try await accounts.update(profile, of: user)
    }
}
