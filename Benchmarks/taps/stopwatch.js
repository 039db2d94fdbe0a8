// Runs in each page before its own scripts. It notes when a finger touches the screen, and when the awaited element is drawn.
// The session's storage carries both past a navigation. Times are milliseconds since 1970.
(() => {
  const now = () => performance.timeOrigin + performance.now();
  const look = () => {
    if (!sessionStorage.awaited) return;
    const [selector, text] = JSON.parse(sessionStorage.awaited);
    if (![...document.querySelectorAll(selector)].some((one) => one.textContent.includes(text))) return requestAnimationFrame(look);
    delete sessionStorage.awaited;
    // A timer that is set within a frame fires after that frame is painted.
    setTimeout(() => { sessionStorage.shown = now(); });
  };
  addEventListener("pointerdown", () => {
    sessionStorage.touched = now();
    requestAnimationFrame(look);
  }, true);
  if (location.protocol !== "https:") return;
  if (location.hash === "#visit") {
    sessionStorage.touched = performance.timeOrigin;
    sessionStorage.awaited = JSON.stringify(["article.post", ""]);
    delete sessionStorage.shown;
  }
  requestAnimationFrame(look);
})();
