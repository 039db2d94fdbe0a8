// Sends receipts until SIGTERM. Here, mail goes to the output.
import { connect } from "starling";

import { receiptSender } from "./receipts.js";

const client = await connect();
await client.queue("receipts").work(receiptSender((address, text) => console.log(`To: ${address}\n${text}`)), { concurrency: 4 });
await client.close();
