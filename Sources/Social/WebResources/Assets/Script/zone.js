// Chooses the browser's time zone if the form proposes none. The list may have the zone under another name.
const zones = document.getElementById("zone");
const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
if (timeZone && !zones.value) {
  zones.value = timeZone;
  if (!zones.value) zones.add(new Option(timeZone, timeZone, true, true));
}
