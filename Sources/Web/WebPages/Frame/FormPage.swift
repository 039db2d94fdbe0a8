import HTMLTemplates
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP

/// A page with one form, such as the one where people sign in.
package struct FormPage: FramedView {
    /// The view for `field.mustache`, which other pages use, too.
    package struct Field: Encodable, Sendable {
        /// The element's ID, by default its name.
        package var id: String
        var name: String
        var label: String
        var type = "text"
        var value = ""
        /// The HTML `autocomplete` value, by which browsers and password managers recognize the field.
        var autocomplete = "off"
        var hint: String?
        /// Why the value was refused. It replaces the hint.
        var error: String?
        var isFocused = false
        var isRequired = true
        /// Whether the field holds sentences, and not a name or an address.
        var isProse = false
        /// Whether phones should show digits.
        var isNumeric = false
        /// The height of a field with several lines; nil for one line.
        var rows: Int?
        /// The address of a picture that the field is about.
        package var picture: String?
        /// The options of a list. If there are none, the field is for text.
        package var choices: [Choice] = [] { didSet { hasChoices = !choices.isEmpty } }
        /// The options as markup, instead of `choices`. A list with hundreds of them then takes half the time.
        package var options: HTML? { didSet { hasChoices = options != nil } }
        private(set) var hasChoices = false
        /// Whether the first option is empty, and the form cannot be sent with it.
        package var needsChoice = false

        package init(
            name: String, label: String, type: String = "text", value: String = "", autocomplete: String = "off",
            hint: String? = nil, isRequired: Bool = true, isProse: Bool = false, rows: Int? = nil,
            error: String? = nil, isFocused: Bool = false
        ) {
            id = name
            self.name = name
            self.label = label
            self.type = type
            self.value = value
            self.autocomplete = autocomplete
            self.hint = hint
            self.isRequired = isRequired
            self.isProse = isProse
            self.rows = rows
            self.error = error
            self.isFocused = isFocused
        }
    }

    /// An answer that the page hides until the viewer opens its question.
    struct Help: Encodable, Sendable {
        var question: String
        var html: HTML
    }

    package struct Hidden: Encodable, Sendable {
        var name: String
        var value: String

        package init(name: String, value: String) {
            self.name = name
            self.value = value
        }
    }

    /// Fields that most people leave empty. The page hides them until the viewer opens their summary.
    struct Folded: Encodable, Sendable {
        var summary: String
        var fields: [Field]
    }

    /// A second button, which sends the form to another address.
    struct Alternative: Encodable, Sendable {
        var text: String
        var url: String
    }

    /// A further form. It is folded if it has a summary.
    struct SecondForm: Encodable, Sendable {
        var summary: String?
        var action: String
        var button: String
        var hidden: [Hidden] = []
        var fields: [Field] = []
    }

    package var frame: Frame
    var heading: String
    package var paragraphs: [String] = []
    /// A list below the paragraphs.
    package var points: [String] = [] { didSet { hasPoints = !points.isEmpty } }
    private(set) var hasPoints = false
    package var problem: String?
    var action: String
    /// Options that come before the fields.
    package var cards: OptionCards? { didSet { frame.hasSettingsStyle = true } }
    package var fields: [Field] = []
    package var hidden: [Hidden] = []
    /// The button's label, or nil if there is nothing to send.
    package var button: String?
    /// Links below the form.
    package var links: [Link] = []
    var help: Help?
    var passkey: PasskeyForm?
    /// The button that leads to the provider. It is a link, because browsers let no form lead to another site.
    var provider: Link?
    /// A code that the viewer must type elsewhere.
    var digits: String?
    var folded: Folded?
    var alternative: Alternative?
    var second: SecondForm?

    package struct Link: Encodable, Sendable {
        var text: String
        var url: String
        var opensAnew = false

        package init(text: String, url: String, opensAnew: Bool = false) {
            self.text = text
            self.url = url
            self.opensAnew = opensAnew
        }
    }
}

extension Response {
    package static func form(_ form: FormPage, status: HTTPStatus = .ok) -> Response {
        Response.page(form, template: "form", status: status)
    }

    /// Shows the form again with a message, if the user can correct the problem or wait until it is over. Throws all other errors again.
    package static func refused(_ form: FormPage, _ error: any Error) throws -> Response {
        var form = form
        let say = Languages.named(form.frame.language) ?? Languages.english
        guard let (problem, status) = Forms.problem(error, say) else { throw error }
        form.problem = problem
        if let refusal = error as? BlogError, let pass = refusal.lockoutPass {
            if refusal.canDeleteAccount {
                form.links.insert(
                    .init(text: say("Delete my account"), url: "\(PagePath.lockedOutDeletion)?pass=\(pass)"), at: 0)
            }
            form.links.insert(
                .init(text: say("Download your data"), url: "\(PagePath.lockedOutData)?pass=\(pass)"), at: 0)
            if refusal.canAppeal {
                form.links.insert(
                    .init(text: say("Appeal the suspension"), url: "\(PagePath.appeal)?pass=\(pass)"), at: 0)
            }
            return .uncached(.form(form, status: status))
        }
        return .form(form, status: status)
    }
}

extension FormPage.Field {
    static func password(_ say: Language) -> FormPage.Field {
        .init(name: "password", label: say("Your password"), type: "password", autocomplete: "current-password")
    }

    static func newPassword(_ label: String, _ say: Language) -> FormPage.Field {
        .init(
            name: "password", label: label, type: "password", autocomplete: "new-password",
            hint: say("At least \(PasswordRules.length.lowerBound) characters. A few unrelated words work best."))
    }

    static func userName(_ say: Language) -> FormPage.Field {
        .init(
            name: "name", label: say("User name"), autocomplete: "username",
            hint: say("Letters A to Z, digits and underscores"))
    }

    static func mailedCode(_ say: Language) -> FormPage.Field {
        var field = FormPage.Field(name: "digits", label: say("Code from the mail"), autocomplete: "one-time-code")
        field.isNumeric = true
        return field
    }
}
