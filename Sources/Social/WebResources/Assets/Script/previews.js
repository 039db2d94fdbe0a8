import { load, renew } from "./renew.js";

// The preview of a new post's link is made within seconds. Poll the post's own page for it.
let looks = 9;
const findPreview = async () => {
  const place = document.querySelector("[data-preview]");
  if (!place || looks < 1) return;
  looks -= 1;
  try {
    place.replaceWith((await load(place.dataset.preview)).querySelector(".main .preview, .main [data-preview]") || "");
  } catch { /* look again */ }
};

// Shows the remote posts that were fetched for a thread or profile. A reader who has begun to use the page keeps the link instead.
const isAwaiting = () => document.querySelector(".timeline:not(:focus-within) #coming") && scrollY < 100;
const findPosts = async () => {
  const page = isAwaiting() && await load(location).catch(() => {});
  if (!page || !isAwaiting()) return;
  renew(page);
  document.dispatchEvent(new Event("extended"));
  setTimeout(findPosts, 2000);
};
setTimeout(findPosts, 700);

// Each check waits for the last one, so that a slow server gets one at a time.
const watchPreviews = () => setTimeout(() => findPreview().then(watchPreviews), 3000);
watchPreviews();
