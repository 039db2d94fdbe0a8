import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import Pictures

/// The page where users edit their profile.
struct ProfilePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, SettingsPage.profile.rawValue, needs: .user) { await profilePage($1, $2, .none) }
        routes.on(.get, "/account/profile") { _ in .redirect(SettingsPage.profile.rawValue) }
        routes.on(.post, "/account/profile") { context in
            let sender = try await webSessions.user(context)
            let form = try await Parameters.read(
                context, upTo: GatewayLimits.sentPicturesBytes,
                uploadsTo: try sender.map { try pictures.uploads.request(by: $0.name) })
            return try await forms.reply(to: context, form, showing: profilePage) { user, form in
                // The home page has a form for the avatar alone, and leads back there.
                FlashMessage(
                    try await saveProfile(form, of: user, context.language),
                    address: form["back"].map(WayBack.own))
            }
        }
    }

    private func saveProfile(_ form: Parameters, of user: SignedInUser, _ say: Language) async throws -> String {
        let preferences = try accounts.preferences(of: user.name).changed(by: form)
        let isNameless = (form.objects("fields_attributes") ?? []).contains { field in
            field["name"]?.isEmpty == true && field["value"]?.isEmpty == false
        }
        guard !isNameless else { throw BlogError(.invalid, "Each line of “More about you” needs a label.") }
        var profile = try user.account.profile.changed(by: form).checked()
        for picture in form.all("remove") {
            if picture == "avatar" { profile.avatar = nil }
            if picture == "header" { profile.header = nil }
        }
        try await pictures.addPictures(form, to: &profile, as: user, limits)
        try await accounts.set(preferences, as: user)
        if profile == user.account.profile {
            accounts.verifyLinks(of: user.account)
        } else {
            _ = try await accounts.update(profile, of: user)
        }
        return say("Profile saved.")
    }

    private func profilePage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async -> Response {
        let (say, account) = (viewer.say, viewer.user?.account ?? user.account)
        let (frame, head) = await settingsFrames.frame(.profile, viewer, outcome)
        let profile = account.profile
        let view = ProfileView(
            frame: frame, settings: head, displayName: profile.displayName, note: profile.note,
            pictures: [
                .init(
                    name: "avatar", label: say("Profile picture"), url: Avatar.url(of: account, isLarge: true),
                    isRemovable: profile.avatar != nil),
                .init(
                    name: "header", label: say("Cover picture"), url: profile.header.map { "/media/\($0)" },
                    isRemovable: profile.header != nil),
            ],
            pictureTypes: viewer.pictureTypes, pictureFormats: viewer.pictureFormats,
            fields: (0..<Profile.fieldLimit).map { place in
                let field = profile.fields.indices.contains(place) ? profile.fields[place] : nil
                return .init(place: place, number: place + 1, name: field?.name ?? "", value: field?.value ?? "")
            },
            isBot: profile.isBot, isDiscoverable: accounts.preferences(of: user.name).isDiscoverable,
            isStaff: user.role >= .moderator,
            isAdmin: user.role == .admin)
        return .page(view, template: "account", status: outcome.status)
    }
}

struct ProfileView: FramedView {
    struct Picture: Encodable, Sendable {
        var name: String
        var label: String
        /// The address of the current picture, or nil if there is none.
        var url: String?
        var isRemovable: Bool
    }

    struct Field: Encodable, Sendable {
        /// The field's index in the form, from 0.
        var place: Int
        var number: Int
        var name: String
        var value: String
    }

    var frame: Frame
    var settings: SettingsHead
    var displayName: String
    let nameLimit = Profile.nameLength
    var note: String
    let noteLimit = Profile.noteLength
    var pictures: [Picture]
    let pictureTypes: String
    let pictureFormats: String
    let pictureBytes = PictureFile.byteLimit
    let pictureLimit = "\(PictureFile.byteLimit >> 20) MB"
    var fields: [Field]
    let fieldLimit = Profile.fieldLength
    var isBot: Bool
    var isDiscoverable: Bool
    var isStaff: Bool
    var isAdmin: Bool
}
