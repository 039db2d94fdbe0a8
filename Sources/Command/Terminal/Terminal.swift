import Glibc
import TupleJSON

/// Writes to standard output and standard error without a buffer, so that every line appears at once.
///
/// This type escapes all text, so that no text of other people can control the terminal. Therefore `print` does not compile in this module.
enum Terminal {
    /// Whether a person watches the progress.
    static var isWatched: Bool { isatty(STDERR_FILENO) == 1 }

    /// Whether this process may read from the terminal. In the background, reading would stop it.
    static var isInForeground: Bool { isatty(STDIN_FILENO) == 1 && tcgetpgrp(STDIN_FILENO) == getpgrp() }

    /// Prints one line, even if the text contains line ends.
    static func line(_ text: String = "") { write(text.harmless() + "\n", to: STDOUT_FILENO) }

    /// Prints a JSON value in one line, for programs.
    static func json(_ value: JSON) { line(value.text) }

    /// Prints text that contains our own line ends.
    static func lines(_ text: String) { write(text.harmless(hasLines: true) + "\n", to: STDOUT_FILENO) }

    /// Prints text without a newline.
    static func text(_ text: String) { write(text.harmless(), to: STDOUT_FILENO) }

    /// Shows progress on standard error, so that it does not get into a result.
    static func progress(_ text: String) { write(text.harmless(hasLines: true), to: STDERR_FILENO) }

    static func complain(_ text: String) { write("starling: \(text.harmless(hasLines: true))\n", to: STDERR_FILENO) }

    /// Prints to standard error without the program's name, for dialogues.
    static func say(_ text: String) { write(text.harmless(hasLines: true) + "\n", to: STDERR_FILENO) }

    // MARK: At a terminal only

    private static let clearsRestOfLine = "\u{1b}[K"

    /// Shows progress in place of the current line.
    static func progress(inPlace text: String) {
        write("\r" + text.harmless() + clearsRestOfLine, to: STDERR_FILENO)
    }

    /// Redraws the screen from the top without clearing it first, which would flicker.
    static func picture(_ lines: [String]) {
        let drawn = lines.map { $0.harmless() + clearsRestOfLine + "\n" }.joined()
        write("\u{1b}[H" + drawn + "\u{1b}[J", to: STDOUT_FILENO)
    }

    static func exit(_ outcome: ExitCode) -> Never {
        Glibc.exit(outcome.rawValue)
    }

    /// Ends as another command did that this program ran.
    static func exit(as other: ChildExit) -> Never {
        Glibc.exit(other.shellCode)
    }

    private static func write(_ text: String, to descriptor: Int32) {
        let bytes = Array(text.utf8)
        var written = 0
        while written < bytes.count {
            let count = bytes[written...].withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count < 0 && errno == EINTR { continue }
            // The reader has closed the pipe.
            guard count > 0 else { return }
            written += count
        }
    }
}

@available(*, unavailable, message: "print through Terminal, which removes control sequences from other users' text")
func print(_ items: Any..., separator: String = " ", terminator: String = "\n") {}
