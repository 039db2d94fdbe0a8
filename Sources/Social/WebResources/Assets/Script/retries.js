// Gets requests past a machine that has died. Its connections stay open and silent, but for a new connection the browser tries the other addresses.
// The service worker has this module, too.

export const pause = (time) => new Promise((done) => setTimeout(done, time));

// The milliseconds before the next attempt. They double with each failure, and are random so that pages do not come back all at once.
export const delay = (failures, reply) => {
  const seconds = Math.max(Math.min(2 ** failures, 30), Number(reply?.headers.get("Retry-After")) || 0);
  return seconds * (1000 + Math.random() * 500);
};

// Firefox needs over five seconds to get past a silent address.
export const getFresh = (address, time = 8000, headers = {}) => fetch(address, { cache: "no-store", headers, signal: AbortSignal.timeout(time) });
// This header says that the service worker gets clicks past a dead machine, so the server keeps the connection open.
export const workerHeader = { "Starling-Worker": "ready" };
let flushed = null;
let nextFlush = 0;

// Fetches a response that costs a server next to nothing.
export const probe = async (address) => {
  const first = getFresh(address);
  if (await Promise.race([first, pause(700)])) return first;
  if (Date.now() > nextFlush) {
    nextFlush = Date.now() + 20000;
    // A browser keeps up to six connections, and closes one if its request is cancelled.
    flushed = Promise.allSettled([1, 2, 3, 4, 5].map(() => getFresh("/livez", 300)));
  }
  await flushed;
  return Promise.any([first, getFresh(address)]);
};

// Like `fetch`, for idempotent requests. It repeats a slow request once, and only if a server says that the request has
// not arrived. So a slow page or a busy server gets no second request. The last parameter is an optional timeout in
// milliseconds.
export const ask = async (address, options, timeout) => {
  const id = Math.random().toString(36).slice(2);
  const headers = new Headers(options.headers);
  headers.set("X-Request-Id", id);
  const stops = [new AbortController(), new AbortController()];
  if (timeout) setTimeout(() => stops.forEach((stop) => stop.abort()), timeout);
  const send = async (turn, cache) => {
    const reply = await fetch(address, { ...options, headers, cache, signal: stops[turn].signal });
    stops[1 - turn].abort();
    return reply;
  };
  const first = send(0, options.cache);
  for (let round = 0; !await Promise.race([first, pause(round ? delay(round) : 1000)]); round += 1) {
    const arrived = probe(`/arrived?id=${id}`).then((reply) => reply.text()).catch(() => "");
    // Without `no-store`, the browser's cache would make the second request wait for the first.
    if (await Promise.race([first, arrived]) === "no") return Promise.any([first, send(1, "no-store")]);
  }
  return first;
};
