// The log's types are generic over a file system, and throw its errors.
@_exported import FileSystems
