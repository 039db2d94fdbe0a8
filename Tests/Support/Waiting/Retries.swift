import Foundation

/// Reports that a test has repeated something, because a retry can hide a fault of availability.
public enum Retries {
    /// Prints the reason. `script/test` and `script/verify` find these lines in their logs, and repeat them at their end.
    public static func note(_ reason: String, file: String = #fileID, line: Int = #line) {
        FileHandle.standardError.write(Data("[retried] \(file):\(line): \(reason)\n".utf8))
    }
}
