// `POST /orders` places an order, and `GET /orders/ID` says whether its receipt was sent.
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

import { connect } from "starling";

import { addReceipt } from "./receipts.js";

const receipts = (await connect()).queue("receipts");

/**
 * @param {import("node:http").IncomingMessage} request
 * @returns {Promise<[number, object]>}
 */
async function respond(request) {
    if (request.method === "POST" && request.url === "/orders") {
        const form = new URLSearchParams(await text(request));
        return [202, { id: await addReceipt(receipts, { address: form.get("address") ?? "", item: form.get("item") ?? "" }) }];
    }
    const [, id] = /^\/orders\/(\d{1,18})$/.exec(request.url ?? "") ?? [];
    const { status, attempts } = await receipts.state(id ?? 0n);
    return status === "unknown" ? [404, { status }] : [200, { status, attempts }];
}

createServer(async (request, response) => {
    const [status, body] = await respond(request).catch((error) => [503, { error: error.message }]);
    response.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(body));
}).listen(Number(process.env.PORT ?? 8000), "127.0.0.1");
