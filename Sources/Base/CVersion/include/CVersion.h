#ifndef STARLING_CVERSION_H
#define STARLING_CVERSION_H

/// The number of this release, or of the next one. `script/release --number` writes it here and to all packages.
#define STARLING_VERSION "0.4.0"

#ifdef __cplusplus
extern "C"
#endif
/// The git commit that the program was built from, in hexadecimal; empty if it is not known.
const char *starling_commit(void);

#endif
