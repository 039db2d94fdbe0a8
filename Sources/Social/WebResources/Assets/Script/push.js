// Subscribes this browser to notifications on the devices page. The page has a part for each state.
const section = document.getElementById("push");
const [start, end] = ["off", "on"].map((state) => section.querySelector(`[data-state=${state}]`));
const show = (...states) => {
  for (const part of section.querySelectorAll("[data-state]")) part.hidden = !states.includes(part.dataset.state);
};
const manager = async () => (await navigator.serviceWorker.ready).pushManager;
const current = async () => (await manager()).getSubscription();

start.addEventListener("submit", async (event) => {
  event.preventDefault();
  if (start.ariaBusy) return;
  start.ariaBusy = "true";
  try {
    // Safari asks for the permission only right after a click.
    if (await Notification.requestPermission() !== "granted") return show("off", "denied");
    // An earlier subscription may belong to another account, or to another key of the cluster.
    await (await current())?.unsubscribe();
    const subscription = await (await manager()).subscribe({ userVisibleOnly: true, applicationServerKey: section.dataset.key.replaceAll("=", "") });
    const { endpoint, keys } = subscription.toJSON();
    start.elements["subscription[endpoint]"].value = endpoint;
    for (const name of ["p256dh", "auth"]) start.elements[`subscription[keys][${name}]`].value = keys[name];
    start.submit();
  } catch {
    show("off", "failed");
  } finally {
    start.ariaBusy = null;
  }
});

if (window.PushManager && navigator.serviceWorker) {
  show(end ? "on" : "off");
  // The browser may have ended the subscription that the server knows.
  if (end) current().then((subscription) => subscription?.endpoint === end.dataset.endpoint || show("off"));
}
