/// The latest time that the next round of `AutoDeletionWorker` accepts from the clock.
package enum AutoDeletionHorizon {
    package static let layout = RecordLayout<TimeColumn>(
        "auto-deletion time", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}
