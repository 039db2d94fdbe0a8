import Glibc
import InputFiles

/// The work of the process that reads one picture.
public enum PictureCommand {
    static func arguments(_ request: PictureRequest) -> [String] {
        ["picture", "--use", request.use.rawValue, "--most", String(request.byteLimit)]
            + (request.keepsFile ? ["--keep"] : [])
    }

    /// Writes the formats that can be read, whether libvips is installed, and the sandbox, with a line for each.
    public static func writeAbilities() -> Never {
        limit()
        let hasVips = VipsImage.isPresent
        let formats = PictureReader.formats(withVips: hasVips)
        end(PictureAbilities(formats: Set(formats), hasSizes: hasVips, sandbox: .enter()).message)
    }

    /// Reads the picture from standard input. It starts at the beginning, even if another process has read a part.
    public static func run(_ request: PictureRequest) -> Never {
        limit()
        // Ask for the formats now, because this loads the libraries of the decoders.
        let hasVips = VipsImage.isPresent
        if hasVips { _ = VipsImage.formats }
        let bytes = input()
        _ = PictureSandbox.enter()
        do throws(PictureError) {
            end(try PictureReader.read(bytes, request, withVips: hasVips).message)
        } catch {
            if hasVips { _ = OpenDescriptor.write(Array(VipsImage.errors.utf8), to: STDERR_FILENO) }
            end(error.message)
        }
    }

    private static func input() -> [UInt8] {
        lseek(STDIN_FILENO, 0, SEEK_SET)
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 1 << 20)
        while case let count = read(STDIN_FILENO, &buffer, buffer.count), count > 0 { bytes += buffer[..<count] }
        close(STDIN_FILENO)
        return bytes
    }

    /// Ends the process without the final steps of libraries, which may need more than the sandbox allows.
    private static func end(_ message: [UInt8]) -> Never {
        _exit(OpenDescriptor.write(message, to: STDOUT_FILENO) ? 0 : 1)
    }

    /// Limits this process, whatever a file makes of it.
    private static func limit() {
        // If memory runs out, this process ends first. It still has normal priority, because somebody waits for it.
        if case let file = open("/proc/self/oom_score_adj", O_WRONLY), file >= 0 {
            _ = OpenDescriptor.write(Array("1000".utf8), to: file)
            close(file)
        }
        let limits: [(__rlimit_resource, rlim_t)] = [
            // The limits are for its own memory in bytes, for processor time in seconds, and for written bytes.
            (RLIMIT_DATA, 1 << 30), (RLIMIT_CPU, 20), (RLIMIT_FSIZE, 32 << 20), (RLIMIT_CORE, 0),
        ]
        for (resource, most) in limits {
            var limit = rlimit(rlim_cur: most, rlim_max: most)
            setrlimit(Int32(resource.rawValue), &limit)
        }
    }
}
