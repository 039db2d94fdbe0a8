import { all } from "./texts.js";
import { delay, getFresh, pause, probe, workerHeader } from "./retries.js";

const lost = document.getElementById("lost");
// The page that a browser shows when no server responds.
const offline = document.getElementById("offline");
let nextLook = 0;
let misses = 0;
let firstMiss = 0;

// Notes whether a server has responded, and schedules the next check.
export const note = (isThere) => {
  if (lost && !offline) lost.hidden = isThere;
  if (!misses) firstMiss = Date.now();
  // The reader sees the notice for a moment before the page moves on.
  const isFresh = !isThere && Date.now() < firstMiss + 1000;
  if (!isFresh && !document.hidden) document.dispatchEvent(new Event(isThere ? "answered" : "gone"));
  misses = isThere ? 0 : misses + 1;
  clearTimeout(nextLook);
  nextLook = setTimeout(look, isThere && !offline ? 20000 : isFresh ? 1200 : delay(Math.min(misses, 2) + 1));
};

// Checks whether a server responds under this name. If none does, the page links to the other servers.
export const look = async () => {
  const { hidden } = document;
  const isThere = hidden || await probe("/livez").then(({ ok }) => ok, () => false);
  if (offline && isThere && !hidden) location.reload();
  note(isThere);
  return isThere;
};
nextLook = setTimeout(look, offline ? 3000 : 20000);

// One button stands for all other servers. The chosen one may be gone, too, so the next press tries the next one.
document.addEventListener("click", ({ target }) => {
  const link = target.closest(".onward a");
  if (!link) return;
  const next = link.nextElementSibling || link.parentNode.firstChild;
  link.hidden = true;
  next.hidden = false;
  next.focus();
});

if (offline) {
  // Resolved as a link, a path that begins with `//` would lead to any host.
  for (const link of all("a", offline)) [link.pathname, link.search] = [location.pathname, location.search];
}
// Pictures from a dead machine may hold all six connections, and the next page needs one. They load again in case this page stays.
addEventListener("beforeunload", async () => {
  await pause(700);
  const loading = all("img[src]").filter((image) => !image.complete).map((image) => [image, image.src]);
  for (const [image] of loading) image.removeAttribute("src");
  await pause(4000);
  for (const [image, address] of loading) image.src = address;
});
navigator.serviceWorker?.register("/worker.js").catch(() => {});

// Makes sure that the next click finds an open connection.
export const keepSpare = () => navigator.serviceWorker?.ready.then(() => getFresh("/livez", 8000, workerHeader)).catch(() => {});
