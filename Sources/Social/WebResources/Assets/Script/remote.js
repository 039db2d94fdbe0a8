import { pause } from "./retries.js";

// The service worker polls for remote files, so that no connection waits for another instance.
const unanswered = new Set();

// Safari's player asks for closed ranges, over connections of its own.
export const isRemoteFile = ({ url, method, destination, headers }) => {
  if (method !== "GET" || !url.startsWith(`${location.origin}/proxy/`)) return false;
  return ["image", ""].includes(destination) || headers.get("Range")?.endsWith("-");
};

// Returns nothing if the request had to free its connection.
const attempt = async (request) => {
  const headers = new Headers(request.headers);
  headers.set("Prefer", "respond-async");
  const stop = new AbortController();
  unanswered.add(stop);
  try {
    return await fetch(request.url, { headers, cache: request.cache, signal: stop.signal });
  } catch (error) {
    if (!stop.signal.aborted) throw error;
    return pause(4000);
  } finally {
    unanswered.delete(stop);
  }
};

let pausing = 0;
export const poll = async (request) => {
  const end = Date.now() + 25000;
  for (let time = 50; Date.now() < end; time = Math.min(1.4 * time, 2000)) {
    const reply = await attempt(request);
    if (reply && ![202, 429, 503].includes(reply.status)) return reply;
    // Many files ask less often each, so that a click does not queue behind their requests.
    pausing += 1;
    await pause(Math.max(time, Math.min(40 * pausing, 4000)));
    pausing -= 1;
  }
  // Browsers end a worker whose event takes long. A page that still wants the file asks again.
  return Response.redirect(request.url);
};

// Requests to a dead machine may hold all six connections, and the next page needs one. A page cannot cancel the worker's requests.
export const freeConnections = async () => {
  const earlier = [...unanswered];
  await pause(700);
  for (const stop of earlier) if (unanswered.has(stop)) stop.abort();
};
