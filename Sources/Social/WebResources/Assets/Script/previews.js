import { load } from "./renew.js";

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
// Each check waits for the last one, so that a slow server gets one at a time.
const watchPreviews = () => setTimeout(() => findPreview().then(watchPreviews), 3000);
watchPreviews();
