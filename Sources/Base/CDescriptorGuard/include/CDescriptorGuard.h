#ifndef STARLING_CDESCRIPTORGUARD_H
#define STARLING_CDESCRIPTORGUARD_H

// Linking this module keeps libraries from crashing or spinning while the process has no free descriptor. It has no interface.
// See docs/decisions/building.md.

#endif
