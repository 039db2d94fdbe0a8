// on_starling.mjs URL: a worker with the package whose index.js is there.
const { connect } = await import(process.argv[2]);

let hasBegun = false;
const client = await connect();
await client.queue("bench").work((job) => {
    if (!hasBegun) console.log('"begun"');
    hasBegun = true;
    return job;
});
