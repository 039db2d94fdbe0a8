import { memory, tabMemory } from "./texts.js";
import { readerPath } from "./arrival.js";
import { listOf } from "./paging.js";

// Stores the position of the last reading, with its time `at`. Home has it in the browser, and in the marker that all
// devices and apps share. Other timelines have it in the tab.
const { marker: markerText, age: markerAge } = listOf()?.dataset || {};
export const startMarker = markerText;
export const [navigated] = performance.getEntriesByType("navigation");
const markedAt = markerAge ? Date.now() - performance.now() + (navigated?.responseStart || 0) - markerAge : 0;
const readingKey = `position of ${readerPath} ${location.pathname}`;
const readings = startMarker ? memory : tabMemory;
const storedReading = () => JSON.parse(readings.get(readingKey));
export const pageFrom = (entry) => `${location.pathname}?before=${BigInt(entry) + 1n}`;

export const lastReading = () => {
  const own = storedReading();
  if (!Number(startMarker) || own?.entry === startMarker || own?.at > markedAt) return own;
  return { entry: startMarker, page: pageFrom(startMarker), isTop: true, at: markedAt };
};

let unsent = null;
const unsentEntries = [];
let markerTimer = 0;
export const sendMarker = () => {
  const report = { seen: unsentEntries.splice(0).join() };
  // A device that has slept must not undo the reading on another one. Its next page sends whatever is still the latest.
  if (Date.now() < unsent?.until) report.post = (storedReading() || unsent).entry;
  if (readerPath && (report.seen || report.post)) {
    const body = new URLSearchParams({ token: document.querySelector("[name=token]").value, ...report });
    fetch("/home/marker", { method: "POST", body, keepalive: true }).catch(() => {});
  }
  unsent = null;
};

const sendSoon = () => {
  clearTimeout(markerTimer);
  markerTimer = setTimeout(sendMarker, 2000);
};

export const reportSeen = (entry) => unsentEntries.push(entry) < 100 ? sendSoon() : sendMarker();

export const keepReading = (reading) => {
  readings.set(readingKey, JSON.stringify(reading));
  if (!startMarker) return;
  unsent = { ...reading, until: Date.now() + 20000 };
  sendSoon();
};

document.addEventListener("visibilitychange", sendMarker);
addEventListener("pagehide", sendMarker);
