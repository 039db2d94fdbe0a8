import Glibc

/// Sends a file descriptor to another process (unix(7), `SCM_RIGHTS`).
enum DescriptorMessage {
    /// The memory that C's macro `CMSG_SPACE` reserves for one descriptor: a header, and the descriptor padded to a whole word.
    private struct Control {
        var header = cmsghdr()
        var descriptor: Int32
        var padding: Int32 = 0
    }

    static func send(
        _ text: [UInt8], with descriptor: Int32, to address: UnsafeMutablePointer<sockaddr_un>, _ length: socklen_t,
        over channel: Int32
    ) {
        var control = Control(descriptor: descriptor)
        control.header.cmsg_len = MemoryLayout<cmsghdr>.size + MemoryLayout<Int32>.size
        control.header.cmsg_level = SOL_SOCKET
        control.header.cmsg_type = Int32(SCM_RIGHTS)
        var text = text
        text.withUnsafeMutableBytes { bytes in
            var piece = iovec(iov_base: bytes.baseAddress, iov_len: bytes.count)
            withUnsafeMutablePointer(to: &piece) { piece in
                withUnsafeMutableBytes(of: &control) { control in
                    var message = msghdr()
                    message.msg_name = UnsafeMutableRawPointer(address)
                    message.msg_namelen = length
                    message.msg_iov = piece
                    message.msg_iovlen = 1
                    message.msg_control = control.baseAddress
                    message.msg_controllen = control.count
                    sendmsg(channel, &message, Int32(MSG_NOSIGNAL))
                }
            }
        }
    }
}
