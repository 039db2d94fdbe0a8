import Foundation
import Glibc
import InputFiles
import PluralNouns

/// Reads passwords: from the terminal without showing them, or from standard input.
enum Passwords {
    static func ask(_ prompt: String) throws(CLIError) -> String {
        guard isatty(STDIN_FILENO) == 1 else { return try line() }
        var before = termios()
        tcgetattr(STDIN_FILENO, &before)
        var silent = before
        silent.c_lflag &= ~tcflag_t(ECHO)
        tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent)
        defer {
            tcsetattr(STDIN_FILENO, TCSAFLUSH, &before)
            Terminal.progress("\n")
        }
        Terminal.progress(prompt)
        return try line()
    }

    /// Asks twice, because a typing error would lock the user out.
    static func askForNew(of name: String) throws(CLIError) -> String {
        let password = try ask("New password of \(name): ")
        guard isatty(STDIN_FILENO) == 1 else { return password }
        guard try ask("Repeat it: ") == password else {
            throw CLIError(.wrongUsage, "the two passwords differ")
        }
        return password
    }

    /// Reads the first line in any encoding: a password with wrong bytes could never be typed.
    private static func line() throws(CLIError) -> String {
        try checkingUsage {
            guard let line = try InputLines(InputFile.standardInput, .password).next(), !line.bytes.isEmpty else {
                throw CLIError(.wrongUsage, "a password is missing: type it, or write it to standard input")
            }
            guard !line.isCut else {
                throw CLIError(.wrongUsage, "the password is longer than \(InputKind.password.bytes, "byte")")
            }
            return try InputText.text(line.bytes, of: "the password on standard input")
        }
    }
}
