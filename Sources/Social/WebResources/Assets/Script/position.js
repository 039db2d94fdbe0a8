import { all, make, memory, say, tabMemory } from "./texts.js";
import { carried } from "./arrival.js";
import { load } from "./renew.js";
import { itemsOf, listOf, loadAtEnds, showList, steadily } from "./paging.js";

// A timeline remembers the first post in view: for each history entry, in this browser, and for Home in the marker that
// apps use, too.
const member = document.querySelector(".you ul a")?.pathname;
const positionKey = `position ${member} ${location.pathname}`;
const startMarker = listOf()?.dataset.marker;
const remembered = startMarker ? memory : tabMemory;
const recalled = JSON.parse(remembered.get(positionKey) || "{}");
// The history entry has a name, under which the tab stores its position.
const visitKey = history.state?.visit || `position ${Math.random()}`;
// The markers that this browser has seen or sent. Any other one comes from another device.
let markers = recalled.markers || [];
// Until the reader is back at their position, the page must not overwrite it.
let isRestored = false;

// An item is sorted by its newest post, or by the boost that brought it.
const entryOf = (item) => {
  const post = all("article", item).at(-1);
  return BigInt(post?.dataset.boost || post?.id.slice("post-".length) || 0);
};

export const position = () => {
  // The header of a phone covers the top of the window.
  const item = itemsOf().find((one) => one.querySelector("article") && one.getBoundingClientRect().bottom > 80);
  if (!item) return null;
  const { top } = item.getBoundingClientRect();
  const isTop = top > 80 && !document.querySelector(".pager [rel=prev]");
  return { post: item.querySelector("article").id, entry: String(entryOf(item)), page: item.dataset.page, top, isTop };
};

const returnTo = async ({ post, entry, page, top = 80, isTop }) => {
  const find = () => document.getElementById(post)?.closest("li") || itemsOf().find((item) => String(entryOf(item)) === entry);
  if (!find()) await showList(page);
  // The post may be deleted.
  const item = find() || itemsOf().find((one) => entryOf(one) < BigInt(entry)) || itemsOf()[0];
  const now = item?.getBoundingClientRect().top ?? top;
  // A reader who had not scrolled stays at the top while the post is in view.
  if (!isTop || now > innerHeight - 80 || document.querySelector(".pager [rel=prev]")) scrollBy(0, now - top);
};

// Offers the way back after the list has jumped to its newest posts.
export const offerReturn = (former) => {
  if (!former?.page || document.getElementById(former.post)) return;
  const link = make("a", { href: former.page }, say("Continue where you left off"));
  link.addEventListener("click", (event) => {
    event.preventDefault();
    returnTo(former).catch(() => location.assign(link.href));
  });
  all(".resume").forEach((old) => old.remove());
  listOf().before(make("p", { className: "resume" }, link));
};

const sendMarker = (entry) => {
  if (!startMarker || markers.at(-1) === entry) return;
  markers = [...markers.slice(-4), entry];
  const body = new URLSearchParams({ token: document.querySelector("[name=token]").value, post: entry });
  // Nothing depends on the response: the next position is sent anyway.
  fetch("/home/marker", { method: "POST", body, keepalive: true }).catch(() => {});
};

const savePosition = (isForAll) => {
  const now = isRestored && position();
  if (!now) return;
  tabMemory.set(visitKey, JSON.stringify(now));
  if (isForAll) sendMarker(now.entry);
  const newest = [BigInt(recalled.newest || 0), ...itemsOf().map(entryOf)].reduce((one, other) => one > other ? one : other);
  remembered.set(positionKey, JSON.stringify({ position: now, markers, newest: String(newest) }));
};

const markUnread = () => {
  const seen = BigInt(recalled.newest || startMarker || 0);
  for (const item of startMarker && seen ? itemsOf() : []) {
    if (entryOf(item) <= seen || item.matches(".unread") || item.querySelector("[data-own]")) continue;
    item.classList.add("unread");
    item.append(make("span", { className: "unseen" }, say("New since your last visit")));
  }
};

// The page that the browser kept does not have the likes that the reader has made since.
const renewMarks = async () => {
  const near = itemsOf().filter((item) => Math.abs(item.getBoundingClientRect().top) < 2 * innerHeight);
  for (const address of new Set(near.map((item) => item.dataset.page))) {
    const page = await load(address);
    steadily(() => {
      for (const post of all("article.post", page)) {
        const old = document.querySelector(`#${post.id} > .marks:not(:focus-within, :has([open]))`);
        old?.replaceWith(post.querySelector(":scope > .marks"));
      }
    });
  }
};

const wantedPosition = () => {
  if (carried.position) return carried.position;
  const wantsNewest = tabMemory.get("newest");
  tabMemory.set("newest", null);
  if (wantsNewest) return null;
  if (tabMemory.get(visitKey)) return JSON.parse(tabMemory.get(visitKey));
  if (location.search || location.hash || document.querySelector(".profile, #problems")) return null;
  if (!startMarker || markers.includes(startMarker)) return recalled.position?.isTop && !startMarker ? null : recalled.position;
  return startMarker === "0" ? null : { entry: startMarker, page: `/home?before=${BigInt(startMarker) + 1n}`, isTop: true };
};

const keepPosition = async () => {
  history.scrollRestoration = "manual";
  if (!history.state) history.replaceState({ visit: visitKey }, "");
  const wanted = wantedPosition();
  if (startMarker && !markers.includes(startMarker)) markers = [startMarker];
  // Without the page, the former position stays until the reader scrolls.
  isRestored = await (wanted ? returnTo(wanted) : Promise.resolve()).then(() => true, () => false);
  markUnread();
  if (member) loadAtEnds();
  if (performance.getEntriesByType("navigation")[0]?.type === "back_forward") renewMarks().catch(() => {});
  savePosition(false);
  let [soon, later] = [0, 0];
  addEventListener("scroll", () => {
    isRestored = true;
    soon ||= setTimeout(() => {
      soon = 0;
      savePosition(false);
    }, 400);
    clearTimeout(later);
    later = setTimeout(savePosition, 2000, true);
  });
};

if (listOf()?.dataset.page) {
  keepPosition();
  document.addEventListener("extended", markUnread);
  document.addEventListener("visibilitychange", () => document.hidden && savePosition(true));
  addEventListener("pagehide", () => savePosition(true));
  addEventListener("pageshow", ({ persisted }) => persisted && renewMarks().catch(() => {}));
  document.addEventListener("click", ({ target }) => {
    savePosition(false);
    // The tab of the present page, and the link above older posts, lead to the newest ones.
    if (!target.closest('.bar [aria-current], .pager a:not([rel])')) return;
    isRestored = false;
    tabMemory.set("newest", "yes");
  }, true);
}

// Others may use the same browser.
document.addEventListener("submit", ({ target }) => {
  if (target.getAttribute("action") !== "/logout") return;
  isRestored = false;
  for (const storage of [memory, tabMemory]) {
    for (const name of storage.names()) if (name.startsWith("position ")) storage.set(name, null);
  }
});
