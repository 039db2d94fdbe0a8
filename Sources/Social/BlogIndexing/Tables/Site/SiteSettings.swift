import BlogModel
import RecordCoding
import TupleSpace

/// The site's own settings from `BlogSpaces.settings`.
package final class SiteSettings: IndexTable {
    /// The admins' description of the site.
    @exclusivity(unchecked) package private(set) var description = Latest<Site>()
    /// The colours that follow from the accent colour.
    @exclusivity(unchecked) package private(set) var theme = Latest<Theme>()
    /// The admins' privacy text.
    @exclusivity(unchecked) package private(set) var privacy = Latest<String>()
    /// The cluster in which a restored site began. Other sites have none.
    @exclusivity(unchecked) package private(set) var origin = Latest<SiteOrigin>()
    /// The public addresses that servers have or had, by tuple id.
    @exclusivity(unchecked) private var addresses: [TupleID: ServedAddress] = [:]
    @exclusivity(unchecked) package private(set) var factors = StaffFactorRule()
    @exclusivity(unchecked) private var secrets = Latest<[UInt8]>()
    /// By number: see `SecretVersion`.
    @exclusivity(unchecked) private var secretVersions: [Int: [UInt8]] = [:]
    @exclusivity(unchecked) private var mailMarker = Latest<Void>()
    @exclusivity(unchecked) private var providerMarker = Latest<Void>()
    @exclusivity(unchecked) private var spamFilter = Latest<SpamFilter>()
    /// By account key.
    @exclusivity(unchecked) package private(set) var providerVisits: [String: ProviderVisit] = [:]
    /// The records that wait for `AccessCleanUp`.
    @exclusivity(unchecked) package private(set) var unfinishedAccessEnds: Set<TupleID> = []
    /// See `IntroducedMember`.
    @exclusivity(unchecked) package private(set) var introduced: Set<AccountName> = []

    private static let undescribedSite = Site()

    package var site: Site { description.value ?? Self.undescribedSite }
    /// The cluster's secret for signatures; nil until it is first needed.
    package var secret: [UInt8]? { secrets.value }
    /// The newest version of the secret, for everything that gives access.
    package var currentSecret: [UInt8]? {
        secretVersions.isEmpty ? secret : secretVersions.max { $0.key < $1.key }?.value
    }
    package var sendsMail: Bool { mailMarker.id != nil }
    package var hasProvider: Bool { providerMarker.id != nil }
    /// Whether the account has no access until its owner signs in at the provider.
    package func isPaused(_ name: AccountName) -> Bool {
        !providerVisits.isEmpty && providerVisits[name.key]?.state == .paused
    }
    /// Nil unless an admin has made rules against spam.
    package var spam: SpamFilter? { spamFilter.value }
    package var servedAddresses: [TupleID: ServedAddress].Values { addresses.values }
    /// The newest address of each server.
    package var latestAddresses: [String: ServedAddress] {
        Dictionary(addresses.sorted { $0.key < $1.key }.map { ($0.value.server, $0.value) }) { $1 }
    }

    /// Applies a tuple of the settings, and ignores those of other kinds.
    func change(_ fields: [Value], _ id: TupleID, isPresent: Bool) {
        factors.change(fields, isPresent: isPresent)
        if let site = Site(fields) {
            description.apply(site, id, isPresent: isPresent)
        } else if let number = SiteLook.accentLayout.row(fields)?[.colour].int {
            theme.apply(Theme(accent: Colour(number)), id, isPresent: isPresent)
        } else if let text = Site.privacyLayout.row(fields)?[.text].text {
            privacy.apply(text, id, isPresent: isPresent)
        } else if let new = SiteOrigin(fields) {
            origin.apply(new, id, isPresent: isPresent)
        } else if let rules = SpamRules(fields) {
            spamFilter.apply(SpamFilter(rules), id, isPresent: isPresent)
        } else if let address = ServedAddress(fields) {
            addresses[id] = isPresent ? address : nil
        } else if MailSettings.markerLayout.matches(fields) {
            mailMarker.apply((), id, isPresent: isPresent)
        } else if ProviderSettings.markerLayout.matches(fields) {
            providerMarker.apply((), id, isPresent: isPresent)
        } else if let visit = ProviderVisit(fields) {
            if isPresent || providerVisits[visit.name.key] == visit {
                providerVisits[visit.name.key] = isPresent ? visit : nil
            }
        } else if EndedAccess.layout.matches(fields) || TokenRevocation.layout.matches(fields) {
            if isPresent { unfinishedAccessEnds.insert(id) } else { unfinishedAccessEnds.remove(id) }
        } else if let name = IntroducedMember.user(in: fields) {
            if isPresent { introduced.insert(name) } else { introduced.remove(name) }
        } else if let bytes = ClusterSecret.layout.row(fields)?[.bytes].bytes {
            secrets.apply(bytes, id, isPresent: isPresent)
        } else if let (number, bytes) = SecretVersion.read(fields) {
            secretVersions[number] = isPresent ? bytes : nil
        }
    }
}
