import { ask } from "./retries.js";

// The service worker gets clicks past a dead machine. If no server responds under this name, it shows a page of ours,
// which leads to the others.
const page = "/offline";
const keep = async () => (await caches.open("pages")).add(page);
let isKept = false;

self.addEventListener("install", () => self.skipWaiting());

self.addEventListener("fetch", (event) => {
  const { method, mode, url, headers, referrer } = event.request;
  // Leave the export of an account to the browser, because the file may be large.
  if (mode !== "navigate" || method !== "GET" || new URL(url).pathname === "/account/data") return;
  const show = async () => {
    try {
      // Forms lead back to the referrer. Unless it is given, the browser names this script instead.
      const reply = await ask(event.request, { headers, referrer: referrer.startsWith(`${location.origin}/`) ? referrer : "" });
      // A first visit does not load that page. It is loaded again whenever the browser starts the worker, because servers come and go.
      if (!isKept) event.waitUntil(keep().catch(() => {}));
      isKept = true;
      return reply;
    } catch (error) {
      const kept = await caches.match(page);
      if (kept) return kept;
      throw error;
    }
  };
  event.respondWith(show());
});
