#ifndef STARLING_CVERSION_H
#define STARLING_CVERSION_H

/// The number of this release, or of the next one. `script/release --number` writes it here and to all packages.
#define STARLING_VERSION "0.7.0"

#endif
