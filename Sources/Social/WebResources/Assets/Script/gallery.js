import { all, dir, make, say } from "./texts.js";

// Shows a post's pictures one at a time, in a dialog above the page.
const show = (links, first) => {
  let place = first;
  const picture = make("img", {});
  const description = make("p", { ariaLive: "polite" });
  const turn = (step) => {
    place = (place + step + links.length) % links.length;
    const { alt } = links[place].querySelector("img");
    Object.assign(picture, { src: links[place].href, alt });
    description.textContent = links.length > 1 ? `${say("Picture {1} of {2}:", place + 1, links.length)} ${alt}` : alt;
  };
  const button = (sign, label, press) => {
    const one = make("button", { type: "button", ariaLabel: label, title: label }, sign);
    one.addEventListener("click", press);
    return one;
  };
  const dialog = make("dialog", { className: "gallery", ariaLabel: say("Picture") }, picture, description);
  dialog.prepend(button("×", say("Close"), () => dialog.close()));
  if (links.length > 1) dialog.append(button("‹", say("Previous picture"), () => turn(-1)), button("›", say("Next picture"), () => turn(1)));
  const forwards = dir === "rtl" ? "ArrowLeft" : "ArrowRight";
  dialog.addEventListener("keydown", ({ key }) => {
    if (key.startsWith("Arrow") && !/Up|Down/.test(key)) turn(key === forwards ? 1 : -1);
  });
  // Swiping with one finger turns to the next picture. Two fingers zoom.
  let start = null;
  dialog.addEventListener("touchstart", ({ touches }) => { start = touches.length === 1 ? touches[0].clientX : null; }, { passive: true });
  dialog.addEventListener("touchend", (event) => {
    const way = start === null ? 0 : event.changedTouches[0].clientX - start;
    if (Math.abs(way) > 50) turn(way < 0 === (dir !== "rtl") ? 1 : -1);
  });
  dialog.addEventListener("click", (event) => {
    if (event.target === dialog) dialog.close();
  });
  dialog.addEventListener("close", () => dialog.remove());
  document.body.append(dialog);
  turn(0);
  dialog.showModal();
};

document.addEventListener("click", (event) => {
  const link = event.target.closest(".pictures a.picture");
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  const links = all("a.picture", link.closest(".pictures"));
  show(links, links.indexOf(link));
});
