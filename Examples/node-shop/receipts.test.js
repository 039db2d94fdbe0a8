import assert from "node:assert/strict";
import { test } from "node:test";

import { connect } from "starling/testing";

import { addReceipt, receiptSender } from "./receipts.js";

test("a receipt goes out once, although the mail server was away", async () => {
    const client = await connect();
    const queue = client.queue("receipts");
    const id = await addReceipt(queue, { address: "ann@example.com", item: "a kite" });
    const mails = [];
    let isAway = true;
    const sendMail = (address) => (isAway ? Promise.reject(new Error("the mail server is away")) : mails.push(address));
    await queue.work(receiptSender(sendMail), { timeout: 0, onFailure: () => (isAway = false) });
    assert.deepEqual([mails, (await queue.state(id)).attempts], [["ann@example.com"], 2]);
    await client.close();
});
