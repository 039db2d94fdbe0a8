import { say } from "./texts.js";
import { goTo, load } from "./renew.js";
import { listOf, showList, tellExtended } from "./paging.js";
import { startMarker } from "./marker.js";
import { countNewAbove, hasNewer } from "./unread.js";
import { showNewest } from "./position.js";

// The strip stays in view. It tells of newer posts, and lost.js adds a lost server.
const freshLink = document.querySelector(".fresh a");

// The number of new posts that are not loaded. The server stops counting at `countLimit`.
let unloaded = 0;
const countLimit = 80;

const freshText = () => {
  const sum = unloaded + countNewAbove();
  if (!sum) return !startMarker && scrollY && listOf()?.dataset.page && hasNewer() ? say("Newer posts") : "";
  if (document.querySelector(".talks")) return say("{1} new messages", sum);
  if (document.querySelector(".thread")) return say("{1} new replies", sum);
  return say("{1} new posts", unloaded < countLimit ? sum : `${sum}+`);
};

// A button shows the number of new posts, so that no post moves by itself.
export const offerNew = (number = unloaded) => {
  unloaded = number;
  const text = freshText();
  // Screen readers would read the same text again.
  if (freshLink.textContent !== text) freshLink.textContent = text;
  freshLink.href = document.querySelector("[data-newest]")?.dataset.newest || location.pathname;
  freshLink.hidden = !text;
};
for (const kind of ["unread", "extended"]) document.addEventListener(kind, () => offerNew());

// An empty group has no post that could move, so it shows its first ones by itself. The post form stays untouched.
let isLoadingFirst = false;
export const showFirstPosts = async () => {
  const isEmpty = () => document.querySelector(".timeline.groups > .empty");
  if (isLoadingFirst || !isEmpty()) return;
  isLoadingFirst = true;
  try {
    const page = await load(freshLink.href);
    if (!isEmpty() || !listOf(page)?.children.length) return;
    showList(page);
    Object.assign(listOf().dataset, listOf(page).dataset);
    document.querySelector("[data-stream]").replaceWith(page.querySelector("[data-stream]"));
    tellExtended();
  } finally {
    isLoadingFirst = false;
  }
};

freshLink?.addEventListener("click", async (event) => {
  if (event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  try {
    goTo(showNewest(await load(freshLink.href)));
  } catch {
    location.assign(freshLink.href);
  }
});
