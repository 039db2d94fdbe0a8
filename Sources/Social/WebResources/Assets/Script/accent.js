import { all, parse } from "./texts.js";

// The samples show a chosen colour at once. Only the server knows the themes that follow from it.
document.getElementById("accent")?.addEventListener("change", async ({ target }) => {
  const colour = target.value;
  const page = parse(await (await fetch(`/admin/appearance?accent=${encodeURIComponent(colour)}`)).text());
  const [samples] = all(".samples", page);
  if (samples && colour === target.value) all(".samples")[0].replaceWith(samples);
});
