/// How long a user's request gives another instance before it goes on without the answer. Searches wait longer.
package struct RemoteWaits: Sendable {
    /// For the missing posts of a thread or profile. Most apps never ask for them again.
    package var reading = Duration.milliseconds(300)
    /// For the unknown recipients of a direct message, so that the author can correct a mistyped name.
    package var sending = Duration.seconds(1)

    package init() {}
}
