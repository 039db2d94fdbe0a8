// A new number changes this file's object, and SwiftPM then rebuilds the modules that use the number.
#include "CVersion.h"
