// Callers pass the time to a node with each input.
@_exported import StarlingClocks
