import Localization

/// A yes-or-no preference with all its names: a row of `Preferences.flags`.
package struct PreferenceFlag: Sendable {
    /// A part of the page of preferences.
    package enum Section: Sendable { case posting, finding, reading, notifying }

    fileprivate let path: any WritableKeyPath<Preferences, Bool> & Sendable
    let storedKey: String
    let record: PersonalRecord.Kind
    /// The name in forms and in the Mastodon API.
    package let parameter: String
    /// The name in Starling's own export file.
    package let exportKey: String
    /// Nil if the page of preferences does not show the flag.
    package let label: (section: Section, text: Phrase)?
    package let defaultValue: Bool

    init(
        _ path: any WritableKeyPath<Preferences, Bool> & Sendable, storedAs storedKey: String,
        in record: PersonalRecord.Kind, parameter: String, exportKey: String, label: (Section, Phrase)?
    ) {
        self.path = path
        self.storedKey = storedKey
        self.record = record
        self.parameter = parameter
        self.exportKey = exportKey
        self.label = label.map { (section: $0.0, text: $0.1) }
        defaultValue = Preferences()[keyPath: path as WritableKeyPath<Preferences, Bool>]
    }
}

extension Preferences {
    package subscript(flag: PreferenceFlag) -> Bool {
        get { self[keyPath: flag.path as WritableKeyPath<Preferences, Bool>] }
        set { self[keyPath: flag.path as WritableKeyPath<Preferences, Bool>] = newValue }
    }
}
