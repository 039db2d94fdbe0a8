#ifndef STARLING_CVERSION_H
#define STARLING_CVERSION_H

/// The number of this release, or of the last one before it. `script/release --number` writes it.
#define STARLING_VERSION "0.1.0"

#ifdef __cplusplus
extern "C"
#endif
/// The git commit that the program was built from, in hexadecimal; empty if it is not known.
const char *starling_commit(void);

#endif
