import Foundation

/// Reports that a test has repeated something, because a retry can hide a fault of availability.
public enum Retries {
    /// Prints the reason. `script/test` and `script/verify` name a file in `STARLING_RETRY_LOG`, and end with its lines.
    public static func note(_ reason: String, file: String = #fileID, line: Int = #line) {
        let text = "\(file):\(line): \(reason)"
        print("[retried] \(text)")
        guard let path = ProcessInfo.processInfo.environment["STARLING_RETRY_LOG"], let log = fopen(path, "a") else {
            return
        }
        fputs(text + "\n", log)
        fclose(log)
    }
}
