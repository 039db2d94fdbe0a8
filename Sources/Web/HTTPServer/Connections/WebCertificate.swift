import InputFiles
import ServerLogging
import StarlingSockets
import Synchronization

/// The certificate for browsers. It is read again when its files change, and new connections then use the new one.
package final class WebCertificate: Sendable {
    private struct InForce {
        var loaded: WebCertificateFiles.Loaded
        var stamp: [FileStamp]
        /// The stamp of files that could not be used.
        var refusedStamp: [FileStamp]?
        var lookedAt: ContinuousClock.Instant
        /// When the log last had a warning about the dates, in seconds since 1970.
        var warnedAt: UInt64?
        /// The day of the last check, counted from 1970.
        var day: UInt64?
    }

    package let files: WebCertificateFiles
    private let logger: Logger
    private let inForce: Mutex<InForce>

    /// - Throws: an error that says what is wrong with the files.
    package init(_ files: WebCertificateFiles, logger: Logger) throws(GatewayError) {
        self.files = files
        self.logger = logger
        let stamp = Self.stamp(files)
        inForce = Mutex(InForce(loaded: try files.load(), stamp: stamp, lookedAt: .now))
    }

    private static func stamp(_ files: WebCertificateFiles) -> [FileStamp] {
        [files.certificate, files.key].map(FileStamp.init(of:))
    }

    /// The TLS settings for a new connection. The files are checked at most once a second.
    package var settings: TLSSettings {
        inForce.withLock { state in
            let now = ContinuousClock.now
            if now > state.lookedAt + .seconds(1) {
                state.lookedAt = now
                renew(&state, retries: false)
            }
            return state.loaded.settings
        }
    }

    /// - Parameter retries: whether to read refused files again. Their stamp stays the same when their permissions are repaired.
    private func renew(_ state: inout InForce, retries: Bool) {
        let stamp = Self.stamp(files)
        let wasRefused = stamp == state.refusedStamp
        guard stamp != state.stamp, retries || !wasRefused else { return }
        state.refusedStamp = stamp
        do throws(GatewayError) {
            let loaded = try files.load()
            // Somebody has deleted the file.
            guard !loaded.isPlaceholder else { return }
            state.loaded = loaded
            state.stamp = stamp
            state.refusedStamp = nil
            state.warnedAt = nil
            logger.notice("the certificate \(files.certificate) was reloaded")
        } catch {
            guard !wasRefused else { return }
            // Perhaps only one of the files has been replaced so far.
            logger.warning("the changed certificate cannot be used, so the previous one stays in use: \(error)")
        }
    }

    // MARK: - Its end

    /// When the certificate expires, in seconds since 1970.
    package var expires: UInt64 { inForce.withLock { $0.loaded.notValidAfter } }

    /// Whether the server still waits for its first certificate.
    package var isPlaceholder: Bool { inForce.withLock { $0.loaded.isPlaceholder } }

    /// Reads changed files. Once a day, it changes the key of session tickets, and warns if browsers refuse the certificate, or will soon.
    /// Call this regularly.
    /// - Parameter now: seconds since 1970.
    /// - Returns: whether the certificate has expired, or will soon.
    package func check(now: UInt64) -> Bool {
        inForce.withLock { state in
            renew(&state, retries: true)
            let today = now / 86_400
            if let day = state.day, day != today { state.loaded.settings.eraseTicketKey() }
            state.day = today
            if state.warnedAt.map({ now >= $0 + 86_400 }) ?? true,
                let warning = files.warning(about: state.loaded, now: now)
            {
                state.warnedAt = now
                logger.warning("\(warning)")
            }
            return state.loaded.isEnding(at: now)
        }
    }
}
