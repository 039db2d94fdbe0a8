/// The seeds of the targets for HTTP.
enum HTTPSamples {
    static let get = "GET /a?b=c HTTP/1.1\r\nHost: a.example\r\n\r\n"
    static let upgrade = "GET /socket HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n"

    static let requests: [[UInt8]] = [
        get, get + "\r\n" + get, upgrade,
        "HEAD http://a.example:80/b HTTP/1.0\r\nConnection: keep-alive\r\n\r\nOPTIONS * HTTP/1.1\r\n\r\n",
        "POST /a HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhello" + get,
        "PUT /a HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 2\r\nConnection: close\r\n\r\nhi",
        "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2;a=\"b\\\"\"\r\nhi\r\nA\r\n0123456789\r\n0\r\nT: u\r\n\r\n"
            + get,
        "POST / HTTP/1.1\r\nContent-Length: 3\r\nTransfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
        "GET / HTTP/1.1\r\nUser-Agent: Mozilla/5.0 Chrome/1\r\nAccept-Language: en\r\nX-Request-Id: abcdefgh\r\n\r\n",
        "GET / HTTP/1.1\r\nSec-Fetch-Site: same-origin\r\nSec-Fetch-Dest: document\r\nVia: 1.1 proxy\r\n\r\n",
    ].map { Array($0.utf8) }

    static let responses: [[UInt8]] = [
        "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nhiHTTP/1.1 204 No Content\r\n\r\n",
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\nT: u\r\n\r\n",
        "HTTP/1.0 404 Not Found\r\nServer: a\r\n\r\nuntil the end",
        "HTTP/1.1 200 OK\r\nFolded: a\r\n b\r\n\r\n",
    ].map { Array($0.utf8) }
}
