import { all, parse } from "./texts.js";
import { ask } from "./retries.js";
import { tellTimes } from "./times.js";

// A page that has been open for days may be older than its server's release. Then new content does not fit into it.
const script = (page) => page.querySelector('script[src^="/assets/"]').src;
export const fits = (page) => page.querySelector(".timeline") && script(page) === script(document);

export const askPage = (address, options) => ask(address, { headers: { Accept: "text/html" }, ...options }, 15000);

// The entries that the server has called unread, on any page that was loaded.
export const unreadEntries = new Set();
export const learnUnread = (page) => page.querySelector("[data-unread]")?.dataset.unread.split(",").forEach((entry) => unreadEntries.add(BigInt(entry)));
learnUnread(document);

export const load = async (address) => {
  const reply = await askPage(address);
  const page = parse(await reply.text());
  if (!reply.ok || !fits(page)) throw new Error("this is another page");
  learnUnread(page);
  return page;
};

export const postsOf = () => all(".timeline > .posts > li > article");
// A timeline is sorted by the ids of its entries, which are posts and boosts.
export const entryOf = (post) => BigInt(post.dataset.boost || post.id.match(/\d+/)?.[0] || 0);
const ids = (item) => all("article", item).map(entryOf).join();

// Two pages may have the same post. As within one page, it stays where it came first, unless its boost is among `kept`.
export const dropRepeats = (kept = []) => {
  const known = new Map();
  for (const post of postsOf()) {
    const upper = known.get(post.id);
    const repeat = upper && (upper.dataset.boost && !kept.includes(upper) ? upper : post);
    if (repeat !== post) known.set(post.id, post);
    if (repeat) (repeat.matches(":only-of-type") ? repeat.parentElement : repeat).remove();
  }
};

// A new event, or the reader's answer, changes the next dates in a club's frame. The line of a phone neither comes
// nor goes, because that would move the posts.
export const renewDates = (page) => {
  const [old, now] = [document.querySelector(".dates:not(:focus-within)"), page.querySelector(".dates")];
  if (old && now) old.replaceChildren(...now.children);
};

// Updates the list from a freshly loaded page. Existing items stay as they are, and so does the form in which the user
// writes. Returns the new posts.
export const renew = (page) => {
  const [here, there] = [document, page].map((one) => one.querySelector(".timeline"));
  document.adoptNode(there);
  const added = all("article", there).filter((post) => !document.getElementById(post.id));
  const known = new Map(all(".posts > li", here).map((item) => [ids(item), item]));
  // The loaded items from the end of the new page on.
  const end = there.querySelector(".posts > :last-child article");
  const former = all(".posts > li", here);
  const joint = former.findIndex((item) => end && all("article", item).map(entryOf).includes(entryOf(end)));
  for (const item of all(".posts > li", there)) {
    const same = ids(item) && known.get(ids(item));
    if (!same) continue;
    // The number of replies may have changed.
    const [old, now] = [same, item].map((one) => all(".marks > a:first-child", one));
    old.forEach((link, place) => link.replaceChildren(...now[place].childNodes));
    item.replaceWith(same);
  }
  // Older posts that the reader has loaded stay, unless a gap would separate them from the new ones.
  const list = there.querySelector(".posts[data-page]");
  if (list) {
    for (const item of list.children) item.dataset.page ||= list.dataset.page;
    const older = joint < 0 ? [] : former.slice(joint).filter((item) => here.contains(item));
    if (older[0] && list.nextElementSibling) {
      list.append(...older);
      list.nextElementSibling.replaceWith(...all(":scope > nav.pager", here));
    }
  }
  const form = here.querySelector(":scope > .post-form");
  const empty = there.querySelector(":scope > .post-form");
  if (form && empty) empty.replaceWith(form);
  here.replaceChildren(...there.childNodes);
  if (list) dropRepeats();
  renewDates(page);
  tellTimes();
  return added;
};

// Moves the focus to a post.
export const goTo = (post) => {
  if (!post) return;
  post.focus({ preventScroll: true });
  post.scrollIntoView({ block: "nearest" });
};
