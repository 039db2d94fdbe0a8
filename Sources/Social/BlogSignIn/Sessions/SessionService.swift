import OpenIDConnect
import BlogStore

/// Signing in and out, passwords, and applications that act for people.
package final class SessionService: BlogService {
    package let database: BlogDatabase
    package let passwords: PasswordHasher
    package let secondFactors: SecondFactorService
    let transport: OpenIDTransport

    package init(
        database: BlogDatabase, passwords: PasswordHasher, secondFactors: SecondFactorService,
        transport: OpenIDTransport
    ) {
        self.transport = transport
        self.database = database
        self.passwords = passwords
        self.secondFactors = secondFactors
    }
}
