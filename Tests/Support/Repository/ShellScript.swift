import Foundation

/// A script that stands in for a program.
public enum ShellScript {
    /// Lets another process write the file. Linux refuses to run a file that is open for writing, and any child that another test is starting
    /// has this process's descriptors for a moment.
    public static func write(_ code: String, to path: String) throws {
        let writing = #"printf '#!/bin/sh\n%s\n' "$1" > "$0" && chmod 755 "$0""#
        let process = try Process.run(URL(filePath: "/bin/sh"), arguments: ["-c", writing, path, code])
        process.waitUntilExit()
        guard process.terminationStatus == 0 else { throw CocoaError(.fileWriteUnknown) }
    }
}
