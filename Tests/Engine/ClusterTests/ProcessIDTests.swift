import Glibc
import Testing

@Suite("The process's id")
struct ProcessIDTests {
    @Test("libzmq gets it from this program, not from glibc, which asks the kernel each time")
    func isOurs() throws {
        let glibc = try #require(dlopen("libc.so.6", RTLD_LAZY))
        defer { dlclose(glibc) }
        // Without a library it is what every library of this process calls.
        #expect(try #require(dlsym(nil, "getpid")) != dlsym(glibc, "getpid"))
    }

    @Test("It is right, also in a child made by fork")
    func isRight() throws {
        let before = getpid()
        #expect(try String(contentsOfLink: "/proc/self") == String(before))
        // Swift hides fork, since little may be done in such a child; this one only compares two numbers.
        let fork = unsafeBitCast(try #require(dlsym(nil, "fork")), to: (@convention(c) () -> pid_t).self)
        let child = fork()
        if child == 0 { _exit(getpid() == before ? 1 : 0) }
        var status: Int32 = -1
        try #require(waitpid(child, &status, 0) == child)
        #expect(status == 0)
        #expect(getpid() == before)
    }
}

extension String {
    /// Reads the target of a symbolic link.
    fileprivate init(contentsOfLink path: String) throws {
        var target = [UInt8](repeating: 0, count: 64)
        let count = readlink(path, &target, target.count)
        try #require(count > 0)
        self = String(decoding: target.prefix(count), as: UTF8.self)
    }
}
