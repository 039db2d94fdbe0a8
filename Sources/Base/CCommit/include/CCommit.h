#ifndef STARLING_CCOMMIT_H
#define STARLING_CCOMMIT_H

#ifdef __cplusplus
extern "C"
#endif
/// The git commit that the program was built from, in hexadecimal; empty if it is not known.
const char *starling_commit(void);

#endif
