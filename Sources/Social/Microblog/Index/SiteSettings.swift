import TupleSpace

/// The site's own settings from `BlogSpaces.settings`.
struct SiteSettings: Sendable {
    /// The admins' description of the site, and the id of its tuple.
    private(set) var site = (id: UInt64(0), site: Site())
    /// The colours that follow from the accent colour, and the id of its tuple.
    private(set) var theme: (id: UInt64, theme: Theme)?
    /// The admins' privacy text, and the id of its tuple.
    private(set) var privacy: (id: UInt64, text: String)?
    /// The cluster in which a restored site began, and the id of the tuple; nil for other sites.
    private(set) var origin: (id: UInt64, origin: SiteOrigin)?
    /// The public addresses that servers have or had, by tuple id.
    private(set) var addresses: [UInt64: ServedAddress] = [:]
    /// The cluster's secret for signatures; nil until it is first needed.
    private(set) var secret: [UInt8]?
    /// The id of `MailSettings.marker`; nil if the site sends no mail.
    private(set) var mail: UInt64?
    /// Nil unless an admin has made rules against spam.
    private(set) var spam: SpamFilter?
    private(set) var factors = StaffFactorRule()

    /// Applies a tuple of the settings, and ignores those of other kinds. Removing a tuple that a newer one has replaced changes nothing.
    mutating func change(_ fields: [Value], _ id: UInt64, isPresent: Bool) {
        factors.change(fields, isPresent: isPresent)
        if let new = Site(fields) {
            if isPresent { site = (id, new) } else if site.id == id { site = (0, Site()) }
        } else if fields.count == 2, fields[0].text == SiteLook.accentKind, let number = fields[1].int {
            if isPresent { theme = (id, Theme(accent: Colour(number))) } else if theme?.id == id { theme = nil }
        } else if fields.count == 2, fields[0].text == Site.privacyKind, let text = fields[1].text {
            if isPresent { privacy = (id, text) } else if privacy?.id == id { privacy = nil }
        } else if let new = SiteOrigin(fields) {
            if isPresent { origin = (id, new) } else if origin?.id == id { origin = nil }
        } else if let rules = SpamRules(fields) {
            if isPresent { spam = SpamFilter(rules) } else if spam?.rules.version == rules.version { spam = nil }
        } else if let address = ServedAddress(fields) {
            addresses[id] = isPresent ? address : nil
        } else if fields.count == 2, fields[0].text == "mail" {
            if isPresent { mail = id } else if mail == id { mail = nil }
        } else if fields.count == 2, fields[0].text == "secret", let bytes = fields[1].bytes {
            if isPresent { secret = bytes } else if secret == bytes { secret = nil }
        }
    }
}
