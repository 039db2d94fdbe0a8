import HTTPServer
import HTTPMessages
import Microblog
import Pictures

// Changes to profiles and preferences. The page's forms and apps send the same parameters.

extension Profile {
    /// Parameters that are missing leave the profile as it is.
    package func changed(by form: Parameters) -> Profile {
        var profile = self
        if let name = form.line("display_name") { profile.displayName = name }
        if let note = form.text("note") { profile.note = note.replacing("\t", with: " ") }
        if form["bot"] != nil { profile.isBot = form.flag("bot") }
        // The form contains all fields. A field that is missing, or has no name, is removed.
        if let fields = form.objects("fields_attributes") {
            profile.fields = fields.compactMap { field in
                let name = Parameters.line(field["name"] ?? "")
                return name.isEmpty ? nil : Field(name: name, value: Parameters.line(field["value"] ?? ""))
            }
        }
        return profile
    }
}

extension Preferences {
    /// Parameters that are missing leave the preferences as they are.
    package func changed(by form: Parameters) throws(APIError) -> Preferences {
        var new = self
        if let name = form["source[privacy]"], !name.isEmpty {
            guard let visibility = Visibility(rawValue: name) else {
                throw APIError(
                    .unprocessableContent, "invalid",
                    "Validation failed: 'source[privacy]' is public, unlisted, private or direct")
            }
            new.visibility = visibility
        }
        if let name = form["source[quote_policy]"], !name.isEmpty {
            guard let policy = QuotePolicy(rawValue: name) else {
                throw APIError(
                    .unprocessableContent, "invalid",
                    "Validation failed: 'source[quote_policy]' is public, followers or nobody")
            }
            new.quotePolicy = policy
        }
        if let code = form["source[language]"] {
            new.language = code.isEmpty ? nil : form.language("source[language]") ?? code
        }
        if let name = form["pages[scheme]"] { new.scheme = ColourScheme(rawValue: name) }
        if form.has("read_languages") {
            new.readLanguages = form.languages("read_languages").filter { (2...8).contains($0.utf8.count) }.prefix(100)
                .sorted()
        }
        for flag in Self.flags where form[flag.parameter] != nil { new[flag] = form.flag(flag.parameter) }
        if form["locked"] != nil { new.approvesFollowers = form.flag("locked") }
        return new
    }
}

extension PictureService {
    /// Stores the pictures that were sent with a profile, and describes them.
    package func addPictures(
        _ form: Parameters, to profile: inout Profile, as user: SignedInUser, _ limits: RequestLimits
    ) async throws {
        for (use, path) in [(PictureRequest.Use.avatar, \Profile.avatar), (.header, \Profile.header)] {
            let description = form.untrimmedText("\(use.rawValue)_description")
            if let file = form.uploads[use.rawValue], !file.isEmpty {
                let picture = try await upload(file, for: use, description: description ?? "", as: user, limits)
                profile[keyPath: path] = picture.id
            } else if let description, let picture = profile[keyPath: path] {
                _ = try await describe(picture, description, as: user)
            }
        }
    }
}
