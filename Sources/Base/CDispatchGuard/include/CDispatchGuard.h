#ifndef STARLING_CDISPATCHGUARD_H
#define STARLING_CDISPATCHGUARD_H

// Linking this module keeps libdispatch from ending a process that has no free descriptor. It has no interface.
// See docs/decisions/building.md.

#endif
