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
  const link = post?.matches(".quoted, .post:not(.main, .chat *)") && post.querySelector(".when");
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
// Only the server that has made a remote video's poster knows whether that video is a GIF.
const unknownVideos = new IntersectionObserver((changes) => changes.forEach(async ({ target, isIntersecting }) => {
  if (!isIntersecting) return;
  unknownVideos.unobserve(target);
  const poster = await fetch(target.poster).catch(() => null);
  if (!poster?.headers.has("Starling-Loops")) return;
  Object.assign(target, { className: "gifv", loop: true });
  animations.observe(target);
}));
const watchAnimations = () => {
  for (const video of all("video.gifv")) animations.observe(video);
  for (const video of all("video[poster*='?as=']:not(.gifv)")) unknownVideos.observe(video);
};
new MutationObserver(watchAnimations).observe(document.body, { childList: true, subtree: true });
watchAnimations();
