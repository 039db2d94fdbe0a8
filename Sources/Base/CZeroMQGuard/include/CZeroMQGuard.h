#ifndef STARLING_CZEROMQGUARD_H
#define STARLING_CZEROMQGUARD_H

// Linking this module keeps libzmq from ending the process when a connection with a full queue breaks. It has no interface.
// See docs/decisions/building.md.

#endif
