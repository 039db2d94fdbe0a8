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

export const ids = (item) => all("article", item).map((post) => post.id).join();

// Updates the list from a freshly loaded page. Existing items stay as they are, and so does the form in which the user
// writes. Returns the new posts.
export const renew = (page) => {
  const [here, there] = [document, page].map((one) => one.querySelector(".timeline"));
  document.adoptNode(there);
  const added = all("article", there).filter((post) => !document.getElementById(post.id));
  const known = new Map(all(".posts > li", here).map((item) => [ids(item), item]));
  // The items below the last one that both lists have.
  let last = null;
  const former = all(".posts > li", here);
  for (const item of all(".posts > li", there)) {
    const same = ids(item) && known.get(ids(item));
    if (!same) continue;
    last = former.slice(former.indexOf(same) + 1);
    // The number of replies may have changed.
    const [old, now] = [same, item].map((one) => all(".marks > a:first-child", one));
    old.forEach((link, place) => link.replaceChildren(...now[place].childNodes));
    item.replaceWith(same);
  }
  // Older posts that the reader has loaded stay, unless a gap would separate them from the new ones.
  const list = there.querySelector(".posts[data-page]");
  if (list) {
    for (const item of list.children) item.dataset.page ||= list.dataset.page;
    const older = last?.filter((item) => here.contains(item) && !all("article", item).every((post) => there.querySelector(`#${post.id}`))) ?? [];
    if (older[0] && list.nextElementSibling) {
      list.append(...older);
      list.nextElementSibling.replaceWith(...all(":scope > nav.pager", here));
    }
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
