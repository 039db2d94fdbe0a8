import Glibc
import InputFiles

/// The resources that a decoding process may use, whatever a file makes of it.
struct ProcessLimits {
    var memoryBytes: Int
    var processorSeconds: Int
    var fileBytes: Int

    /// Limits this process for good. If the machine's memory runs out, it ends first.
    func apply() {
        if case let file = open("/proc/self/oom_score_adj", O_WRONLY), file >= 0 {
            _ = OpenDescriptor.write(Array("1000".utf8), to: file)
            close(file)
        }
        let limits = [
            (RLIMIT_DATA, memoryBytes), (RLIMIT_CPU, processorSeconds), (RLIMIT_FSIZE, fileBytes), (RLIMIT_CORE, 0),
        ]
        for (resource, maximum) in limits {
            var limit = rlimit(rlim_cur: rlim_t(maximum), rlim_max: rlim_t(maximum))
            setrlimit(Int32(resource.rawValue), &limit)
        }
    }
}
