import { all, make, memory, say, tabMemory } from "./texts.js";
import { carried, readerPath } from "./arrival.js";
import { entryOf, load, postsOf, renew } from "./renew.js";
import { edge, isInView, itemsOf, listOf, loadAtEnds, pagerOf, showList, steadily, tellExtended } from "./paging.js";
import { keepReading, lastReading, navigated, pageFrom, sendMarker, startMarker } from "./marker.js";
import { markUnread } from "./unread.js";

// A position is a point in the timeline's order, so it outlasts the post that stands there. Only reading stores it.
// Each history entry also has a name, under which the tab stores what it showed.
const visitKey = history.state?.visit || `position ${Math.random()}`;
// Profiles begin with pinned posts, and the other two lists are in the order of the reader's marks.
const isSorted = !document.querySelector(".profile") && !["/bookmarks", "/favourites"].includes(location.pathname);
// When the reader chose what the window shows.
let chosenAt = 0;
// The position that was noted last; null while the page moves by itself.
let settled = null;
// The last position at which the reader read on this page.
let readHere = null;

const topOf = (post) => post?.getBoundingClientRect().top;
const postAt = (entry) => postsOf().find((post) => String(entryOf(post)) === entry);

// `anchor` is the first post in view, and `entry` the newest post of its group.
export const position = () => {
  const post = postsOf().find((one) => one.getBoundingClientRect().bottom > edge);
  if (!post) return null;
  const entry = String(entryOf(all("article", post.parentElement).pop()));
  const page = listOf().dataset.page && (isSorted ? pageFrom(entry) : post.parentElement.dataset.page || listOf().dataset.page);
  const focus = document.activeElement.closest("body:not(.pointing) article")?.id;
  const isTop = topOf(listOf()) > edge && !pagerOf("prev");
  return { entry, anchor: String(entryOf(post)), top: topOf(post), page, isTop, focus, at: chosenAt };
};

const settle = () => {
  settled = position();
  tabMemory.set(visitKey, settled && JSON.stringify(settled));
};

const noteReading = () => {
  chosenAt = Date.now();
  settle();
  readHere = settled;
  if (settled) keepReading(settled);
};

const returnTo = async ({ entry, anchor, top, page, isTop, focus }) => {
  settled = null;
  const below = () => postsOf().find((post) => entryOf(post) <= BigInt(entry));
  if (!postAt(anchor) && !(isSorted && below() && !pagerOf("prev"))) showList(await load(page));
  const [posts, exact] = [postsOf(), postAt(anchor)];
  const post = exact || below() || posts[0];
  if (!post) return;
  // A reader who had not scrolled stays at the top, unless others' posts have pushed the position away.
  const added = posts.slice(0, posts.indexOf(post)).filter((one) => !one.matches("[data-own]")).length;
  if (isTop && !focus && !pagerOf("prev") && (!added || isInView(post) && (added < 3 || !startMarker))) return;
  // The browser would scroll to the address's fragment once the page has loaded.
  if (location.hash) history.replaceState(history.state, "", location.pathname + location.search);
  scrollBy(0, topOf(post) - (exact && !(isTop && added) ? top : edge - 2));
  if (document.activeElement.matches("input, textarea")) return;
  // The focus has no ring until the reader uses a key.
  document.body.classList.toggle("pointing", !focus);
  (posts.find((one) => one.id === focus && isInView(one)) || post).focus({ preventScroll: true });
};

const offerReturn = (former) => {
  const link = make("a", { href: former.page }, say("Continue where you left off"));
  link.addEventListener("click", (event) => {
    event.preventDefault();
    returnTo(former).then(tellExtended).then(noteReading, () => location.assign(link.href));
  });
  all(".resume").forEach((old) => old.remove());
  listOf().before(make("p", { className: "resume" }, link));
};

// Shows the new posts of a freshly loaded page, and returns the first. A jump is not reading, and has a way back.
export const showNewest = (page) => {
  const former = readHere;
  let [first] = renew(page);
  if (listOf()?.dataset.page) {
    scrollTo(0, 0);
    if (isSorted) [first] = postsOf();
    chosenAt = Date.now();
    settle();
    if (!former || isInView(postAt(former.anchor))) noteReading();
    else offerReturn(former);
  }
  tellExtended();
  return first;
};

// Leads a reader who has posted back to where they read. Returns whether that is elsewhere.
export const resumeReading = () => {
  if (!readHere || readHere.isTop) return false;
  returnTo(readHere).then(tellExtended, () => {}).then(settle);
  return true;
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

const isBack = navigated?.type === "back_forward";

const wantedPosition = (last) => {
  if (carried.position) return carried.position;
  const wantsNewest = tabMemory.get("newest");
  tabMemory.set("newest", null);
  if (wantsNewest) return null;
  const shown = JSON.parse(tabMemory.get(visitKey));
  // The page for a new post leads to that post, but the reader keeps their place.
  const hasTarget = location.hash && !document.referrer.includes("/compose");
  if (location.search || hasTarget || document.querySelector(".profile, #problems")) return shown;
  if (shown && (isBack || !(last?.at > shown.at))) return shown;
  return last?.isTop && !startMarker ? null : last;
};

const watchReading = () => {
  // Posts that load above the window scroll it, too, but move nothing in it.
  addEventListener("scroll", () => settled && !(Math.abs(topOf(postAt(settled.anchor)) - settled.top) < 4) && noteReading());
  // The browser scrolls by itself after these.
  for (const kind of ["focusin", "input", "resize"]) {
    addEventListener(kind, ({ target, relatedTarget }) => {
      if (!settled) return;
      if (relatedTarget?.closest(".posts") && target.closest(".posts")) return noteReading();
      if (target.closest?.(".posts") && isInView(target)) return;
      settled = null;
      requestAnimationFrame(settle);
    });
  }
  document.addEventListener("click", (event) => {
    const { target } = event;
    if (target.closest(".posts a")) noteReading();
    if (target.matches(".skip") && readHere && !readHere.isTop) {
      event.preventDefault();
      resumeReading();
    }
    // The tab of the present page, and the link above older posts, lead to the newest ones.
    if (target.closest(`.site nav [href="${location.pathname}"], .pager a:not([rel])`) && !event.ctrlKey && !event.metaKey) tabMemory.set("newest", "yes");
  }, true);
};

const keepPosition = async () => {
  history.scrollRestoration = "manual";
  if (!history.state) history.replaceState({ visit: visitKey }, "");
  if (carried.position?.at > (lastReading()?.at || 0)) keepReading(carried.position);
  const last = lastReading();
  // The server has missed this reading.
  if (last && last.entry !== startMarker && !isBack) keepReading(last);
  sendMarker();
  const wanted = wantedPosition(last);
  chosenAt = wanted?.at || Date.now();
  watchReading();
  if (wanted) await returnTo(wanted).catch(() => {
    chosenAt = 0;
    offerReturn(wanted);
  });
  document.addEventListener("extended", () => settled || settle(), true);
  tellExtended();
  readHere = settled;
  // The first look at Home is its first reading.
  if (!last) noteReading();
  sendMarker();
  if (readerPath) loadAtEnds();
  if (isBack) renewMarks().catch(() => {});
};

if (startMarker || listOf()?.dataset.page) {
  keepPosition();
  addEventListener("pageshow", ({ persisted }) => persisted && renewMarks().catch(() => {}));
} else markUnread();

// Others may use the same browser.
document.addEventListener("submit", ({ target }) => {
  if (target.getAttribute("action") !== "/logout") return;
  settled = null;
  sendMarker();
  for (const storage of [memory, tabMemory]) {
    for (const name of storage.names()) if (name.startsWith("position ")) storage.set(name, null);
  }
});
