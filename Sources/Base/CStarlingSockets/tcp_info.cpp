// Only the kernel's header has the whole `tcp_info`. It conflicts with glibc's, which libuv includes, so this file is separate.
#include "tcp_info.hpp"

#include <netinet/in.h>
#include <linux/tcp.h>

bool starling_read_tcp_info(int descriptor, starling_stream_counts *counts) {
    constexpr int established = 1, closed = 7;
    tcp_info info{};
    socklen_t length = sizeof info;
    if (getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, &info, &length) != 0) return false;
    *counts = {info.tcpi_bytes_acked, info.tcpi_state == established, info.tcpi_state == closed};
    return true;
}
