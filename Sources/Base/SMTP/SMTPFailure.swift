/// Why a mail server did not accept a message.
package struct SMTPFailure: Error, Equatable, Sendable {
    package enum Cause: String, Sendable {
        case noLibrary = "no-library"
        case connection, encryption, certificate, login
        /// The server has refused this message for good.
        case refused
        case other
    }

    package var cause: Cause
    /// The words of the server or of libcurl, in one line and without the password. They may contain addresses.
    package var detail: String

    package init(_ cause: Cause, _ detail: String) {
        self.cause = cause
        self.detail = detail
    }
}
