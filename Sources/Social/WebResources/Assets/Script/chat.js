import { all, learnTexts, make, say } from "./texts.js";
import { tellTimes } from "./times.js";
import { carried } from "./arrival.js";
import { pause } from "./retries.js";
import { entryOf, fits, load, postsOf } from "./renew.js";
import { edge, listOf, pagerOf, steadily } from "./paging.js";
import { follow } from "./live.js";

// Shows a conversation's messages as they arrive, and reports which of them the reader has seen.
learnTexts(document.currentScript);
export const chat = document.querySelector(".chat");
export const foot = chat.querySelector(".chat-foot");
const stream = chat.querySelector("[data-stream]");
const more = make("a", { className: "button small", href: location.pathname, hidden: true });
const announcer = make("div", { className: "unseen", role: "log" });
foot.prepend(make("p", { className: "more-messages" }, more), announcer);

export const newestOf = (posts) => posts[0] ? entryOf(posts.at(-1)) : 0n;
const divider = document.getElementById("unread");
// The newest message that has been in the window, and the newest that the server knows of.
let seenUpTo = divider ? entryOf(divider.nextElementSibling.firstElementChild) - 1n : newestOf(postsOf());
let reportedUpTo = seenUpTo;
let isReporting = false;
// Whether the server has messages that could not be loaded.
let isBehind = false;
let isAtEnd = false;

// One report at a time keeps them in order. The server's next event repeats one that has failed.
const report = async () => {
  if (isReporting || seenUpTo <= reportedUpTo) return;
  isReporting = true;
  const post = seenUpTo;
  const body = new URLSearchParams({ token: document.querySelector("[name=token]").value, post });
  const options = { method: "POST", body, keepalive: true, signal: AbortSignal.timeout(10000) };
  const reply = await fetch(`${location.pathname}/seen`, options).catch(() => null);
  isReporting = false;
  if (!reply?.ok) return;
  reportedUpTo = post;
  report();
};

const lookAtWindow = () => {
  const limit = foot.getBoundingClientRect().top;
  isAtEnd = foot.previousElementSibling.getBoundingClientRect().bottom < limit + 40;
  const isShown = (post) => {
    const { top, height } = post.getBoundingClientRect();
    return top + Math.min(height - 8, edge) <= limit;
  };
  const later = postsOf().filter((post) => entryOf(post) > seenUpTo);
  if (!document.hidden) seenUpTo = newestOf(later.filter(isShown)) || seenUpTo;
  const count = later.filter((post) => entryOf(post) > seenUpTo && !post.matches("[data-own]")).length;
  more.textContent = isBehind ? say("New messages") : say("{1} new messages", count);
  more.hidden = !isBehind && !count;
  report();
};

export const showEnd = () => {
  scrollTo(0, document.documentElement.scrollHeight);
  lookAtWindow();
};

// Scrolls towards the end, but not past a message that the reader has yet to see.
const advance = () => {
  const next = postsOf().find((post) => entryOf(post) > seenUpTo && !post.matches("[data-own]"));
  if (!next) return showEnd();
  scrollBy(0, next.getBoundingClientRect().top - 2 * edge);
  lookAtWindow();
};

// Makes a change that may move the end of the conversation.
export const following = (change) => {
  const follows = isAtEnd;
  steadily(change);
  if (follows) advance();
  else lookAtWindow();
};

const announce = (post) => {
  const [name, text] = all("h2, .content", post).map((part) => part.innerText.trim());
  const pictures = all("a.picture", post).length;
  const parts = [text, pictures && say("{1} pictures", pictures)].filter(Boolean);
  announcer.append(make("p", {}, post.ariaLabel || [name, parts.join(" – ")].join(": ")));
  if (announcer.children.length > 50) announcer.firstChild.remove();
};

const showPager = (page) => {
  pagerOf("prev")?.remove();
  listOf().before(...all(".timeline > .pager:has([rel=prev])", page));
};

// Takes the messages of a loaded page. Those that have not changed stay, and so do the focus and the form.
const merge = (page) => {
  const posts = all(".posts > li > article", page);
  if (!posts[0]) return;
  const [first, last] = [entryOf(posts[0]), newestOf(posts)];
  // So many have arrived that the page does not reach those that are shown.
  if (first > newestOf(postsOf()) && pagerOf("prev", page)) {
    listOf().replaceChildren();
    showPager(page);
  }
  const isDeleted = (post) => entryOf(post) > first && entryOf(post) < last && !page.getElementById(post.id);
  for (const post of postsOf().filter(isDeleted)) post.parentElement.remove();
  for (const post of posts) {
    const [item, known] = [post.parentElement, document.getElementById(post.id)];
    const editOf = (one) => one.querySelector(".by > .quiet")?.title;
    if (known && post !== posts[0]) known.parentElement.className = item.className;
    if (known && editOf(known) !== editOf(post)) known.replaceWith(post);
    // The number of likes may have changed.
    else known?.querySelector(":scope > .marks:not(:focus-within, :hover, :has([open]))")?.replaceWith(post.querySelector(":scope > .marks"));
    if (known) continue;
    const isNew = entryOf(post) > seenUpTo;
    if (entryOf(post) > newestOf(postsOf())) listOf().append(item);
    else if (isNew || entryOf(post) > entryOf(postsOf()[0])) postsOf().find((one) => entryOf(one) > entryOf(post)).parentElement.before(item);
    if (isNew && !post.matches("[data-own]")) announce(post);
  }
  tellTimes();
  chat.dispatchEvent(new Event("merged"));
};

let loading = Promise.resolve();
// Loads the newest messages, after any earlier request for them. Resolves to whether that worked.
export const catchUp = () => {
  loading = loading.then(async () => {
    const page = await load(`${location.pathname}?since=${newestOf(postsOf())}`).catch(() => null);
    isBehind = !page;
    following(() => page && merge(page));
    return !isBehind;
  });
  return loading;
};

let sending = null;
// Shows the last messages from the response to the reader's own, if they join those in the list. `request` resolves to that page.
export const showResponse = (request) => {
  sending = request.then(({ page }) => {
    const first = page && fits(page) && page.querySelector("article");
    if (first && entryOf(first) <= newestOf(postsOf())) following(() => merge(page));
  });
  return sending.then(() => request);
};

// The server counts the messages after the one in the stream's address.
let shownCount = 0;
let counted = 0;
let isCatchingUp = false;
document.addEventListener("counted", async ({ detail }) => {
  counted = detail;
  report();
  if (isCatchingUp) return;
  isCatchingUp = true;
  while (counted !== shownCount || isBehind) {
    // The response to the reader's own message may bring all that was counted.
    await Promise.race([sending, pause(1000)]);
    const wanted = counted;
    const from = BigInt(stream.dataset.stream.match(/\d+$/)[0]);
    const isShown = !isBehind && wanted > shownCount && wanted === postsOf().filter((post) => entryOf(post) > from).length;
    if (!isShown && !await catchUp()) break;
    shownCount = wanted;
  }
  isCatchingUp = false;
  // It examines only a few hundred messages.
  if (shownCount < 100) return;
  stream.dataset.stream = stream.dataset.stream.replace(/\d+$/, newestOf(postsOf()));
  shownCount = 0;
  follow();
});
chat.addEventListener("posted", () => catchUp().then(showEnd));

more.addEventListener("click", async (event) => {
  event.preventDefault();
  // The server may be newer than this page, or the reader signed out.
  if (isBehind && !await catchUp()) return location.reload();
  const next = postsOf().find((post) => entryOf(post) > seenUpTo);
  advance();
  next?.focus({ preventScroll: true });
});

chat.addEventListener("click", async (event) => {
  const link = event.target.closest(".pager [rel=prev]");
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  const page = await load(link.href).catch(() => location.assign(link.href));
  if (!page || !link.isConnected) return;
  const items = all(".posts > li:has(> article)", page);
  steadily(() => {
    showPager(page);
    listOf().prepend(...items);
    tellTimes();
  });
  items.at(-1)?.firstElementChild.focus({ preventScroll: true });
});

const begin = () => {
  const target = document.getElementById(location.hash.slice(1));
  const isEarlier = target?.matches("article") && entryOf(target) <= seenUpTo;
  history.scrollRestoration = "manual";
  // The browser would scroll to the fragment once the page has loaded.
  history.replaceState(history.state, "", location.pathname);
  if (isEarlier) target.scrollIntoView({ block: "center" });
  else advance();
  lookAtWindow();
  if (target?.id === "message" || carried.actions || matchMedia("(hover: hover)").matches) {
    document.getElementById("message")?.focus({ preventScroll: true });
  }
  addEventListener("scroll", lookAtWindow);
  document.addEventListener("visibilitychange", lookAtWindow);
  // The form grows with its text, and a phone's keyboard pushes it up.
  const keepEnd = () => isAtEnd ? showEnd() : lookAtWindow();
  new ResizeObserver(keepEnd).observe(foot);
  window.visualViewport?.addEventListener("resize", () => requestAnimationFrame(keepEnd));
};
document.addEventListener("DOMContentLoaded", begin);
