import Glibc

enum ChildExit: Equatable, Sendable {
    case code(Int32)
    case signal(Int32)

    var text: String {
        switch self {
        case .code(let code): "exited with \(code)"
        case .signal(SIGKILL): "was killed (signal 9)"
        case .signal(let number): "was ended by signal \(number)"
        }
    }

    /// The exit code that a shell would report.
    var shellCode: Int32 {
        switch self {
        case .code(let code): code
        case .signal(let number): 128 + number
        }
    }
}
