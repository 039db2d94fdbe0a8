import { all, lang, say } from "./texts.js";

const dateParts = { year: "numeric", month: "short", day: "numeric" };
const day = new Intl.DateTimeFormat(lang, dateParts);
// The server writes the times of events in this format, too.
const moment = new Intl.DateTimeFormat(lang, { ...dateParts, weekday: "long", hour: "2-digit", minute: "2-digit", hourCycle: "h23" });

const ago = (then) => {
  // The age in minutes.
  const age = Math.floor((Date.now() - then) / 60000);
  // The time of a scheduled post. Two clocks may differ by a minute.
  if (age < -1) return moment.format(then);
  if (age < 1) return say("now");
  if (age < 60) return say("{1} min", age);
  if (age < 1440) return say("{1} h", Math.floor(age / 60));
  if (age < 10080) return say("{1} d", Math.floor(age / 1440));
  return day.format(then);
};

// Shows all times by the reader's own clock, and in their language.
export const tellTimes = () => {
  for (const time of all("time[datetime]")) {
    const then = Date.parse(time.dateTime);
    const text = time.className === "full" ? moment.format(then) : ago(then);
    if (time.textContent !== text) time.textContent = text;
    time.title = moment.format(then);
  }
  // An event needs no zone if the reader's clock will show the same time.
  for (const zone of all("[data-local]")) zone.hidden = Date.parse(zone.dataset.local) === Number(zone.dataset.moment);
};
tellTimes();
setInterval(tellTimes, 20000);
