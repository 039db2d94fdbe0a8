import { all } from "./texts.js";

// A click on a post opens it, unless the click works a control, closes a menu, or makes or ends a selection.
const hasSelection = () => !getSelection().isCollapsed;
let isDismissing = false;
let opening = 0;
document.addEventListener("pointerdown", () => {
  clearTimeout(opening);
  isDismissing = hasSelection() || document.querySelector(".menu[open]");
});
document.addEventListener("click", (event) => {
  const post = event.target.closest("a, button, summary, form, video, audio, .quoted, .post");
  const link = post?.matches(".quoted, .post:not(.main, .talks *)") && post.querySelector(".when");
  if (!link || isDismissing || hasSelection()) return;
  if (event.ctrlKey || event.metaKey) window.open(link.href);
  // A second click of a mouse may follow, which selects a word.
  else opening = setTimeout(() => link.click(), matchMedia("(hover: hover)").matches ? 300 : 0);
});

// Animations play while they are in view. One that the reader has paused stays paused.
const pausedByReader = new WeakSet();
const playing = new WeakSet();
const animations = new IntersectionObserver((changes) => {
  for (const { target, isIntersecting } of changes) {
    if (playing.delete(target) && target.paused) pausedByReader.add(target);
    if (!isIntersecting) target.pause();
    else if (!pausedByReader.has(target) && !matchMedia("(prefers-reduced-motion)").matches) {
      playing.add(target);
      // Browsers ignore the attribute `muted` of a video that came from another document. They may also refuse to play.
      target.muted = true;
      target.play().catch(() => {});
    }
  }
});
const watchAnimations = () => all("video.gifv").forEach((video) => animations.observe(video));
new MutationObserver(watchAnimations).observe(document.body, { childList: true, subtree: true });
watchAnimations();
