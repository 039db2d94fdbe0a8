import { all, make } from "./texts.js";
import { delay } from "./retries.js";
import { keepSpare, look, note } from "./lost.js";
import { load, renew } from "./renew.js";
import { markUnread } from "./unread.js";
import { offerNew, showFirstPosts } from "./strip.js";

// Listens to a server's events. A browser opens six connections to one server, so only a visible page holds one.
// `address` is called for each connection, and no connection is made if it returns nothing. Returns a function that
// reconnects.
export const listen = (address, kinds, hear) => {
  let source = null;
  let timer = 0;
  let failures = 0;
  const close = () => {
    clearTimeout(timer);
    source?.close();
    source = null;
  };
  const again = () => {
    close();
    open();
  };
  // `look` also closes connections to a dead machine.
  const retry = (time) => {
    close();
    failures += 1;
    timer = setTimeout(() => look().then(open), time);
  };
  // Servers send an event every 3 seconds. After a longer pause, their machine may be off. They may also be busy, so
  // the timeout grows with each failure.
  const wait = () => {
    clearTimeout(timer);
    timer = setTimeout(retry, 4000 + delay(Math.min(2 * failures, 5)), 0);
  };
  const open = () => {
    if (source || document.hidden || !address()) return;
    source = new EventSource(address());
    const steady = Date.now() + 20000;
    wait();
    for (const kind of kinds) {
      source.addEventListener(kind, (event) => {
        if (Date.now() > steady) failures = 0;
        wait();
        note(true);
        hear(event);
      });
    }
    // The stream has taken the connection that brought the page.
    source.addEventListener("open", keepSpare);
    // The browser would connect again by itself, but without backing off. A refusal has the state 2, and its `Retry-After` cannot be read.
    source.addEventListener("error", ({ target }) => retry(delay(failures + (target.readyState === 2 ? 3 : 0))));
  };
  document.addEventListener("visibilitychange", again);
  addEventListener("pagehide", close);
  addEventListener("pageshow", open);
  open();
  return again;
};

const [bell, mail, groupsTab] = ["news", "mail", "groups"].map((id) => document.getElementById(id));
const { title } = document;

const short = (number) => number > 99 ? "99+" : String(number);
const count = (place, number) => {
  const old = place.querySelector(":scope > .badge");
  const text = short(number);
  if (old && old.textContent === text) return;
  if (old) old.remove();
  if (number) place.append(make("strong", { className: "badge" }, text));
};

const open = async (address) => {
  renew(await load(address));
  markUnread();
  offerNew(0);
  follow();
};

// The number of notifications when their page was last refreshed. If they stay unread, it is not refreshed for them
// again.
let shown = 0;
// The address of the list of messages that was refreshed last.
let renewed = "";

const hear = ({ data }) => {
  const { posts, notifications, reports, messages = 0, groups = 0 } = JSON.parse(data);
  const list = document.querySelector("[data-stream]");
  const isIdle = !document.hidden && !document.activeElement.closest(".timeline");
  // Do not announce the post that the user is sending as new. A conversation shows its messages itself: see chat.js.
  if (list && !list.closest(".chat") && !document.querySelector(".post-form[aria-busy]")) {
    offerNew(posts);
    if (posts) showFirstPosts().catch(look);
    if (posts && list.closest(".talks") && isIdle && renewed !== address()) {
      renewed = address();
      open(location).catch(look);
    }
  }
  if (posts !== undefined) document.dispatchEvent(new CustomEvent("counted", { detail: posts }));
  if (!bell) return;
  count(bell, notifications);
  count(mail, messages);
  count(groupsTab, groups);
  if (reports !== undefined) for (const place of all('.you summary, .you a[href="/moderation"]')) count(place, reports);
  document.title = notifications + messages ? `(${short(notifications + messages)}) ${title}` : title;
  // The page of notifications shows new ones at once, unless the user has scrolled down or focused something in the
  // list.
  shown = Math.min(shown, notifications);
  if (notifications > shown && isIdle && scrollY < 100 && location.pathname === "/notifications" && !location.search) {
    shown = notifications;
    open(location).catch(look);
  }
};

const address = () => {
  const list = document.querySelector("[data-stream]");
  return list ? list.dataset.stream : bell && "/live";
};
export const follow = listen(address, ["message"], hear);

// The server counts from the newest post that is loaded.
let followed = address();
document.addEventListener("extended", () => {
  if (followed === address()) return;
  followed = address();
  offerNew(0);
  follow();
});

// A page in the background polls once a minute, to update its title.
if (bell) {
  setInterval(() => {
    if (!document.hidden) return;
    const source = new EventSource("/live");
    source.addEventListener("message", (event) => {
      source.close();
      if (document.hidden) hear(event);
    });
    // The server may not respond.
    setTimeout(() => source.close(), 20000);
  }, 60000);
}
