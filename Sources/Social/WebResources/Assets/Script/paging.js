import { all } from "./texts.js";
import { tellTimes } from "./times.js";
import { dropRepeats, goTo, load, postsOf } from "./renew.js";

// A list grows at both ends, so that the reader can scroll back. Each item knows the address of its page.
export const listOf = (page = document) => page.querySelector(".timeline > .posts");
export const itemsOf = (page = document) => {
  const items = all(".timeline > .posts > li", page);
  for (const item of items) item.dataset.page ||= listOf(page).dataset.page || "";
  return items;
};
export const pagerOf = (rel, page = document) => page.querySelector(`.timeline > .pager:has([rel=${rel}])`);
export const tellExtended = () => document.dispatchEvent(new Event("extended"));

// The bars of a phone cover so many pixels at both ends of the window.
export const edge = 80;
export const isInView = (post) => {
  const box = post?.getBoundingClientRect();
  return box?.bottom > edge && box.top < innerHeight - edge;
};

// Makes a change above the posts in view, and leaves those where they are.
export const steadily = (change) => {
  const item = itemsOf().find((one) => one.getBoundingClientRect().bottom > edge);
  const top = item?.getBoundingClientRect().top;
  change();
  if (item?.isConnected) scrollBy(0, item.getBoundingClientRect().top - top);
};

// The server's pages join without a gap or an overlap.
const extendBy = (page, rel) => {
  const [pager, items, inView] = [pagerOf(rel), itemsOf(page), postsOf().filter(isInView)];
  const next = [pagerOf(rel, page)].filter(Boolean);
  steadily(() => {
    // The newest page also has the form, and tells of the posts after it.
    const [stream, newer] = [document, page].map((one) => one.querySelector("[data-stream]"));
    if (stream && newer) stream.dataset.stream = newer.dataset.stream;
    pager.replaceWith(...newer && !stream ? all(".timeline > :is(.post-form, [data-stream])", page) : [], ...next);
    listOf()[rel === "prev" ? "prepend" : "append"](...items);
    if (items[0]) document.querySelector(".timeline > .empty")?.remove();
    dropRepeats(inView);
    tellTimes();
  });
  // All older posts are gone, so the reader goes on at the oldest of these.
  if (rel === "prev" && itemsOf().length === items.length) goTo(postsOf().pop());
  tellExtended();
  return items.filter((item) => item.isConnected);
};

const extending = new WeakMap();
// Loads the posts behind a link. Resolves to the new items.
export const extend = (link) => {
  if (!extending.has(link)) {
    link.ariaBusy = "true";
    extending.set(link, load(link.href).then((page) => link.isConnected ? extendBy(page, link.rel) : [], (error) => {
      link.ariaBusy = null;
      extending.delete(link);
      throw error;
    }));
  }
  return extending.get(link);
};

// Replaces the list by that of another page.
export const showList = (page) => {
  for (const old of all(".timeline > :is(.pager, .resume, .empty)")) old.remove();
  listOf().replaceChildren(...itemsOf(page));
  listOf().before(...all(".timeline > p.pager", page));
  listOf().after(...all(".timeline > nav.pager", page));
  tellTimes();
};

document.addEventListener("click", (event) => {
  const link = event.target.closest(".timeline > .pager [rel=next], .timeline:has(> [data-page]) > .pager [rel=prev]");
  if (!link || !listOf() || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  extend(link).then((items) => goTo(items.at(link.rel === "prev" ? -1 : 0)?.querySelector("article, a")), () => location.assign(link.href));
});

// Members' lists load by themselves. Visitors need to reach the foot of the page, which has the choice of language.
export const loadAtEnds = () => {
  const ends = new IntersectionObserver((changes) => {
    for (const { target, isIntersecting } of changes) if (isIntersecting) extend(target).catch(() => {});
  }, { rootMargin: "100%" });
  const watch = () => all(".timeline > .pager [rel]").forEach((link) => ends.observe(link));
  new MutationObserver(watch).observe(listOf().parentElement, { childList: true });
  watch();
};
