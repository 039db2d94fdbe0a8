import CSQLite
import Glibc

/// A connection to an SQLite file. Used by one thread at a time.
struct SQLiteDatabase: ~Copyable {
    struct Problem: Error, CustomStringConvertible {
        var description: String
    }

    enum Parameter {
        case int(Int64)
        case text(String)
    }

    /// The memory of all connections in this process, in bytes.
    static var memory: Int { Int(sqlite3_memory_used()) }

    private let handle: OpaquePointer
    private let prepared = Prepared()

    /// Prepared statements by their text. To prepare one costs more than to run it.
    private final class Prepared {
        var statements: [String: OpaquePointer] = [:]
    }

    /// Creates the file if it does not exist. Its owner alone can read it, because it contains the words of private posts.
    init(path: String) throws(Problem) {
        // SQLite would create a file that all users of the machine can read. It gives the files beside it the same mode.
        let new = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        if new >= 0 { close(new) } else { chmod(path, 0o600) }
        var opened: OpaquePointer?
        let code = sqlite3_open_v2(
            path, &opened, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX, nil)
        guard code == SQLITE_OK, let opened else {
            let reason = opened.map { String(cString: sqlite3_errmsg($0)) } ?? "no memory"
            sqlite3_close_v2(opened)
            throw Problem(description: "\(path): \(reason)")
        }
        handle = opened
        sqlite3_busy_timeout(handle, 5_000)
    }

    deinit {
        for statement in prepared.statements.values { sqlite3_finalize(statement) }
        sqlite3_close_v2(handle)
    }

    /// Runs several statements without parameters or results.
    func execute(_ statements: String) throws(Problem) {
        guard sqlite3_exec(handle, statements, nil, nil, nil) == SQLITE_OK else { throw problem() }
    }

    /// - Returns: the first column of each row as an integer; 0 if it is not a number.
    @discardableResult
    func run(_ statement: String, _ parameters: Parameter...) throws(Problem) -> [Int64] {
        var rows: [Int64] = []
        try step(statement, parameters) { rows.append(sqlite3_column_int64($0, 0)) }
        return rows
    }

    /// The first column of the first row.
    func text(_ statement: String) throws(Problem) -> String? {
        var text: String?
        try step(statement, []) { row in text = text ?? sqlite3_column_text(row, 0).map { String(cString: $0) } }
        return text
    }

    /// The columns of the first row; nil if there is none.
    func texts(_ statement: String, _ parameters: Parameter...) throws(Problem) -> [String]? {
        var texts: [String]?
        try step(statement, parameters) { row in
            guard texts == nil else { return }
            texts = (0..<sqlite3_column_count(row)).map { column in
                guard let text = sqlite3_column_text(row, column) else { return "" }
                // Programs may write texts with zeros.
                let bytes = UnsafeBufferPointer(start: text, count: Int(sqlite3_column_bytes(row, column)))
                return String(decoding: bytes, as: UTF8.self)
            }
        }
        return texts
    }

    private func step(
        _ statement: String, _ parameters: [Parameter], _ visit: (OpaquePointer) -> Void
    ) throws(Problem) {
        let prepared = try prepare(statement)
        defer { sqlite3_reset(prepared) }
        for (index, parameter) in zip(1..., parameters) {
            switch parameter {
            case .int(let number): sqlite3_bind_int64(prepared, Int32(index), number)
            case .text(let text):
                // SQLITE_TRANSIENT: SQLite makes its own copy of the text.
                sqlite3_bind_text(
                    prepared, Int32(index), text, Int32(text.utf8.count),
                    unsafeBitCast(-1, to: sqlite3_destructor_type.self))
            }
        }
        while true {
            switch sqlite3_step(prepared) {
            case SQLITE_ROW: visit(prepared)
            case SQLITE_DONE: return
            default: throw problem()
            }
        }
    }

    private func prepare(_ statement: String) throws(Problem) -> OpaquePointer {
        if let known = prepared.statements[statement] { return known }
        var new: OpaquePointer?
        guard sqlite3_prepare_v2(handle, statement, -1, &new, nil) == SQLITE_OK, let new else { throw problem() }
        prepared.statements[statement] = new
        return new
    }

    private func problem() -> Problem { Problem(description: String(cString: sqlite3_errmsg(handle))) }
}
