"""The packages inside of applications, with real servers. STARLING_PROGRAM names the server's program."""
