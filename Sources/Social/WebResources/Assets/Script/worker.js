import { ask, probe, workerHeader } from "./retries.js";
import { freeConnections, isRemoteFile, poll } from "./remote.js";

// The service worker gets clicks past a dead machine. If no server responds under this name, it shows a page of ours,
// which leads to the others.
const page = "/offline";
const keep = async () => (await caches.open("pages")).add(page);
let isKept = false;

self.addEventListener("install", () => self.skipWaiting());

self.addEventListener("fetch", (event) => {
  const { method, mode, url, headers, referrer } = event.request;
  if (mode === "navigate") freeConnections();
  else if (isRemoteFile(event.request)) event.respondWith(poll(event.request));
  // Leave downloads to the browser, because their files may be large. A provider's code works once, so it must not be repeated.
  if (mode !== "navigate" || /^\/(account\/data$|files\/|login\/provider)/.test(new URL(url).pathname)) return;
  const isFromHere = referrer.startsWith(`${location.origin}/`);
  if (method !== "GET") {
    // A form must not be repeated, so it waits for a connection that works. Leave uploads to the browser, because they may take
    // long. Leave other sites' forms, too, so that they cannot pass for ours.
    if (isFromHere && !headers.get("Content-Type")?.startsWith("multipart/")) {
      event.respondWith(probe("/livez").catch(() => {}).then(() => fetch(event.request)));
    }
    return;
  }
  const show = async () => {
    try {
      // Forms lead back to the referrer. Unless it is given, the browser names this script instead.
      const reply = await ask(event.request, { headers: [...headers, ...Object.entries(workerHeader)], referrer: isFromHere ? referrer : "" });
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

// The server pushes notifications in the format of `PushText`.
self.addEventListener("push", (event) => {
  const { title, body, icon, path, preferred_locale: lang, notification_id: tag } = event.data.json();
  event.waitUntil(self.registration.showNotification(title, { body, icon, lang, tag, data: path }));
});

const clear = async () => {
  for (const notification of await self.registration.getNotifications()) notification.close();
  await (await self.registration.pushManager.getSubscription())?.unsubscribe();
};
self.addEventListener("message", (event) => {
  if (event.data === "signed out") event.waitUntil(clear());
  if (!event.ports[0]) return;
  // A page asks which of these servers is alive: see elsewhere.js.
  const answers = event.data.map((origin, index) => fetch(`${origin}/livez`, { mode: "no-cors", cache: "no-store", signal: AbortSignal.timeout(3000) }).then(() => index));
  event.waitUntil(Promise.any(answers).then((index) => event.ports[0].postMessage(index), () => {}));
});

// A window that shows another page stays as it is, because somebody may be writing there.
const visit = async (path) => {
  const address = location.origin + path;
  const same = (await self.clients.matchAll({ type: "window" })).find(({ url }) => url === address);
  return same ? (await same.focus()).navigate(address) : self.clients.openWindow(address);
};
self.addEventListener("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(visit(event.notification.data || "/notifications"));
});
