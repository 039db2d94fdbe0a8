import { all, parse } from "./texts.js";
import { ask } from "./retries.js";
import { tellTimes } from "./times.js";

// A page that has been open for days may be older than its server's release. Then new content does not fit into it.
const script = (page) => page.querySelector('script[src^="/assets/"]').src;
export const fits = (page) => page.querySelector(".timeline") && script(page) === script(document);

export const askPage = (address, options) => ask(address, { headers: { Accept: "text/html" }, ...options }, 15000);

export const load = async (address) => {
  const reply = await askPage(address);
  const page = parse(await reply.text());
  if (!reply.ok || !fits(page)) throw new Error("this is another page");
  return page;
};

const ids = (item) => all("article", item).map((post) => post.id).join();

// Updates the list from a freshly loaded page. Existing items stay as they are, and so does the form in which the user
// writes. Returns the new posts.
export const renew = (page) => {
  const [here, there] = [document, page].map((one) => one.querySelector(".timeline"));
  document.adoptNode(there);
  const added = all("article", there).filter((post) => !document.getElementById(post.id));
  const known = new Map(all(".posts > li", here).map((item) => [ids(item), item]));
  for (const item of all(".posts > li", there)) {
    const same = ids(item) && known.get(ids(item));
    if (!same) continue;
    // The number of replies may have changed.
    const [old, now] = [same, item].map((one) => all(".marks > a:first-child", one));
    old.forEach((link, place) => link.replaceChildren(...now[place].childNodes));
    item.replaceWith(same);
  }
  const form = here.querySelector(":scope > .post-form");
  const empty = there.querySelector(":scope > .post-form");
  if (form && empty) empty.replaceWith(form);
  here.replaceChildren(...there.childNodes);
  tellTimes();
  return added;
};

// Moves the focus to a post.
export const goTo = (post) => {
  if (!post) return;
  post.focus({ preventScroll: true });
  post.scrollIntoView({ block: "nearest" });
};

// Older posts are appended to the list, so that the reader can scroll back.
document.addEventListener("click", async (event) => {
  const link = event.target.closest(".timeline > .pager [rel=next]");
  const list = document.querySelector(".timeline > .posts");
  if (!link || !list || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  if (link.ariaBusy) return;
  link.ariaBusy = "true";
  try {
    const page = await load(link.href);
    // The next page may repeat the parents of replies.
    const items = all(".timeline > .posts > li", page).filter((item) => !ids(item) || all("article", item).some((post) => !document.getElementById(post.id)));
    list.append(...items);
    const next = page.querySelector(".timeline > .pager [rel=next]");
    if (next) link.replaceWith(next);
    else link.remove();
    tellTimes();
    goTo(items[0]?.querySelector("article, a"));
  } catch {
    location.assign(link.href);
  }
});
