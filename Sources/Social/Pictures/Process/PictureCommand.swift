import Glibc
import InputFiles

/// The work of the process that reads one picture.
public enum PictureCommand {
    static func arguments(_ request: PictureRequest, _ budget: MediaBudget) -> [String] {
        ["picture", "--use", request.use.rawValue, "--most", String(request.byteLimit)]
            + (request.keepsFile ? ["--keep"] : []) + ["--mebibytes", String(budget.pictureMebibytes)]
    }

    /// Writes the formats that can be read, whether libvips is installed, and the sandbox, with a line for each.
    public static func writeAbilities() -> Never {
        limit(to: MediaBudget.full.pictureMebibytes)
        let hasVips = VipsImage.isPresent
        let formats = PictureReader.formats(withVips: hasVips)
        end(PictureAbilities(formats: Set(formats), hasSizes: hasVips, sandbox: .enter()).message)
    }

    /// Reads the picture from standard input. It starts at the beginning, even if another process has read a part.
    public static func run(_ request: PictureRequest, mebibytes: Int = MediaBudget.full.pictureMebibytes) -> Never {
        limit(to: mebibytes)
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

    /// The process keeps its normal priority, because somebody waits for it.
    private static func limit(to mebibytes: Int) {
        ProcessLimits(memoryBytes: mebibytes << 20, processorSeconds: 20, fileBytes: 32 << 20).apply()
    }
}
