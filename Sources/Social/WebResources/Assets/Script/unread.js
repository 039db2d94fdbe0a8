import { all, make, say, tabMemory } from "./texts.js";
import { readerPath } from "./arrival.js";
import { entryOf, learnUnread, postsOf, unreadEntries } from "./renew.js";
import { edge, listOf, pagerOf } from "./paging.js";
import { reportSeen } from "./marker.js";

// A post is read once it has been in the window, on any page. Its dot stays until the page is left.
// The tab remembers its last reports, because they may be lost, or arrive after the request for the next page.
const seenKey = `position seen ${readerPath}`;
const reported = () => tabMemory.get(seenKey)?.split(",").map(BigInt) || [];
const newestOf = (entries) => entries.reduce((one, other) => one > other ? one : other, 0n);

// The server knows the unread posts of Home and of groups. In other lists, those above the newest that the tab has shown are new.
const shownKey = seenKey + location.pathname;
const newestShown = () => BigInt(tabMemory.get(shownKey) || 0);
// The server counts the new posts after this entry.
let countedFrom = 0;

const isAbove = (post) => !post.matches("[data-own]") && post.offsetParent && post.getBoundingClientRect().bottom <= edge;

export const countNewAbove = () => {
  if (!listOf()?.dataset.page) return 0;
  const [posts, seen, shown] = [postsOf(), reported(), !listOf().dataset.seen && newestShown()];
  const newest = newestOf(posts.map(entryOf));
  const isNew = (entry) => shown ? entry > shown : unreadEntries.has(entry) && !seen.includes(entry);
  const loaded = posts.filter((post) => isNew(entryOf(post)) && isAbove(post));
  return loaded.length + [...unreadEntries].filter((entry) => entry > newest && entry <= countedFrom && isNew(entry)).length;
};

export const hasNewer = () => pagerOf("prev") || newestShown() && postsOf().some((post) => entryOf(post) > newestShown() && isAbove(post));

const noteSeen = (entry) => {
  const seen = reported();
  if (unreadEntries.delete(entry) || !seen.includes(entry)) reportSeen(entry);
  tabMemory.set(seenKey, [...new Set([...seen, entry])].slice(-200).join());
};

const sight = new IntersectionObserver((changes) => {
  for (const { target, isIntersecting } of changes) {
    if (!isIntersecting) continue;
    if (listOf()?.dataset.page && entryOf(target) > newestShown()) tabMemory.set(shownKey, entryOf(target));
    if (!target.matches("[data-own]")) noteSeen(entryOf(target));
  }
  document.dispatchEvent(new Event("unread"));
}, { rootMargin: `-${edge}px 0px` });

export const markUnread = () => {
  learnUnread(document);
  listOf()?.removeAttribute("data-unread");
  for (const entry of reported()) if (unreadEntries.has(entry)) noteSeen(entry);
  for (const post of all("article.post:not(.chat *)")) {
    const item = post.parentElement;
    sight.observe(post);
    if (!unreadEntries.has(entryOf(post)) || item.matches(".unread")) continue;
    item.append(make("span", { className: "unseen" }, say("New since your last visit")));
    item.classList.add("unread");
  }
  // The newest page has the right address for the server's count.
  const { dataset } = document.querySelector("[data-stream]") || {};
  countedFrom = dataset && pagerOf("prev") && listOf()?.dataset.page ? newestOf([...postsOf().map(entryOf), newestShown(), BigInt(listOf().dataset.seen || 0)]) : 0;
  if (countedFrom) dataset.stream = dataset.stream.replace(/\d+$/, countedFrom);
};

// Capturing comes first, so the other listeners find the dots.
document.addEventListener("extended", markUnread, true);
