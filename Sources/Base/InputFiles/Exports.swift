// Programs for earlier releases find this function here.
@_exported import func StarlingThreads.blocking
