import { make, memory, say } from "./texts.js";
import { readerPath } from "./arrival.js";
import { entryOf, postsOf } from "./renew.js";
import { edge } from "./paging.js";
import { startMarker } from "./marker.js";

// A post on Home is unread until it has been in a window of this browser. Its dot stays until the page is left.
// The stored entries are sorted, and all before the first one count as read.
const seenKey = `position seen ${readerPath}`;
const seenEntries = () => memory.get(seenKey)?.split(",").map(BigInt) || [];
const sorted = (entries) => [...new Set(entries)].sort((one, other) => Number(one - other));
const noteSeen = (entries) => memory.set(seenKey, sorted([...seenEntries(), ...entries]).slice(-2000).join());

const unread = new Set();
export const unreadAbove = () => [...unread].filter((post) => post.offsetParent && post.getBoundingClientRect().bottom <= edge);

const sight = new IntersectionObserver((changes) => {
  noteSeen(changes.filter(({ target, isIntersecting }) => isIntersecting && unread.delete(target)).map(({ target }) => entryOf(target)));
  document.dispatchEvent(new Event("unread"));
}, { rootMargin: `-${edge}px 0px` });

export const markUnread = () => {
  const posts = postsOf();
  if (!startMarker || !posts[0]) return;
  const newest = sorted(posts.map(entryOf)).pop();
  if (!memory.get(seenKey)) noteSeen([BigInt(startMarker) || newest]);
  const seen = seenEntries();
  for (const post of posts) {
    const [entry, item] = [entryOf(post), post.parentElement];
    if (!(entry > seen[0]) || post.matches("[data-own]") || seen.includes(entry)) continue;
    unread.add(post);
    sight.observe(post);
    if (!item.matches(".unread")) item.append(make("span", { className: "unseen" }, say("New since your last visit")));
    item.classList.add("unread");
  }
  // The server counts the new posts that are not loaded. The newest page has the right address for that.
  const { dataset } = document.querySelector("[data-stream]") || {};
  if (dataset && document.querySelector(".pager [rel=prev]")) dataset.stream = dataset.stream.replace(/\d+$/, sorted([newest, ...seen]).pop());
};
