/// Signing in and out, passwords, and applications that act for people.
package struct SessionService: BlogService {
    let database: BlogDatabase
    let passwords: PasswordHasher
    package let secondFactors: SecondFactorService
}
