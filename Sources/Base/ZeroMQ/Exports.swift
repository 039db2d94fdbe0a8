// Endpoints are made of IP addresses, so code that imports this module gets the type, too.

@_exported import struct WebBasics.IPAddress
