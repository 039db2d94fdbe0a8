import Glibc

enum OpenFiles {
    /// Lets this process have as many connections as the system allows. Many systems allow 1,024 unless a program asks for more.
    static func allowMany() {
        let files = Int32(RLIMIT_NOFILE.rawValue)
        var limit = rlimit()
        guard getrlimit(files, &limit) == 0 else { return }
        limit.rlim_cur = limit.rlim_max
        _ = setrlimit(files, &limit)
    }
}
