#pragma once

#include "CStarlingSockets.h"

/// Asks the kernel about a TCP socket. Returns false if the descriptor is none.
bool starling_read_tcp_info(int descriptor, starling_stream_counts *counts);
