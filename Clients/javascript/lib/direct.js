/** @typedef {(url: string, init: RequestInit) => Promise<Response>} Fetch */

/**
 * Returns a factory of `fetch` functions that connect to one IP address. They send the URL's name in `Host`, and check the certificate against it. Node's own
 * `fetch` shares its connections among all addresses of a name, so a client could neither notice nor avoid a dead one.
 *
 * The function must be self-contained, because `script/thread-source` copies it to a thread.
 * @param {any} http `node:http`
 * @param {any} https `node:https`
 * @param {any} zlib `node:zlib`
 * @returns {(ip: string) => Fetch}
 */
export function direct(http, https, zlib) {
    /** @param {any} incoming */
    function response(incoming) {
        const { statusCode: status, headers } = incoming;
        if (status >= 300 && status < 400) throw new Error("unexpected redirect");
        let body = incoming;
        if (headers["content-encoding"] === "gzip") {
            body = incoming.pipe(zlib.createGunzip());
            incoming.on("error", (/** @type {Error} */ error) => body.destroy(error));
        }
        const pieces = body[Symbol.asyncIterator]();
        const stream = new ReadableStream({
            async pull(controller) {
                const { done, value } = await pieces.next();
                if (done) controller.close();
                else controller.enqueue(value);
            },
            // A complete response leaves its connection usable.
            cancel: () => void (incoming.complete ? incoming.resume() : incoming.destroy()),
        });
        return new Response(status === 204 || status === 205 ? null : stream, { status, headers });
    }

    return (ip) => {
        // Keep idle connections as long as `fetch` does.
        const options = { keepAlive: true, timeout: 4000 };
        const [plain, secure] = [new http.Agent(options), new https.Agent(options)];
        return (text, { method, headers, body, signal }) =>
            new Promise((resolve, reject) => {
                const url = new URL(text);
                const isSecure = url.protocol === "https:";
                const outgoing = (isSecure ? https : http).request({
                    agent: isSecure ? secure : plain,
                    host: ip,
                    port: url.port || undefined,
                    servername: url.hostname.replace(/\.$/, ""),
                    method,
                    path: url.pathname + url.search,
                    headers: { Host: url.host, "Accept-Encoding": "gzip", ...headers },
                });
                const stop = () => outgoing.destroy();
                signal?.addEventListener("abort", stop);
                outgoing.on("close", () => signal?.removeEventListener("abort", stop));
                outgoing.on("error", (/** @type {Error} */ cause) => reject(new TypeError("fetch failed", { cause })));
                outgoing.on("response", (/** @type {any} */ incoming) => {
                    try {
                        resolve(response(incoming));
                    } catch (error) {
                        outgoing.destroy(error);
                    }
                });
                if (signal?.aborted) stop();
                else outgoing.end(body);
            });
    };
}
