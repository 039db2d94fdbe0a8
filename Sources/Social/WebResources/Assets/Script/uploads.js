import { pause } from "./retries.js";

// Uploads files while the author writes. The form keeps each file, too: if its upload fails, it is sent with the post.
const attachments = "/compose/attachments";
// The milliseconds after which an upload is given up if no byte moves.
const stall = 30000;

// Only XMLHttpRequest reports the progress of an upload.
const transfer = (body, signal, report) => new Promise((done) => {
  const request = new XMLHttpRequest();
  let timer = 0;
  const watch = (time) => {
    clearTimeout(timer);
    timer = setTimeout(() => request.abort(), time);
  };
  request.upload.addEventListener("progress", ({ loaded, total }) => {
    // After the last byte, the server needs time to store the file.
    watch(loaded < total ? stall : 4 * stall);
    report(loaded / total);
  });
  request.addEventListener("loadend", () => done({ status: request.status, ...request.response }));
  signal.addEventListener("abort", () => request.abort());
  request.open("POST", attachments);
  request.responseType = "json";
  request.send(body);
  watch(stall);
});

// Files are sent one after the other, because servers limit the uploads of one person. If no server answers, the files
// that wait give up, too.
let lastTransfer = null;
const inTurn = async (body, signal, report) => {
  const own = Promise.resolve(lastTransfer).then(async (former) => {
    if (former?.isLost || signal.aborted) return { isLost: former?.isLost };
    const state = await transfer(body, signal, report);
    return { ...state, isLost: !state.status && !signal.aborted };
  });
  lastTransfer = own;
  await own;
  if (lastTransfer === own) lastTransfer = null;
  return own;
};

const poll = async (id) => {
  try {
    const reply = await fetch(`${attachments}/${id}`, { cache: "no-store", signal: AbortSignal.timeout(15000) });
    // The conversion goes on at another server if this one fails.
    if (reply.status < 500) return { status: reply.status, ...await reply.json().catch(() => ({})) };
  } catch { /* ask again */ }
  return { id };
};

// Returns `{ id, thumbnail }` for a file that is ready, `{ problem }` for a refused one, and neither if the upload may
// succeed later. `report` gets the share that is sent, and then nothing while the server converts the file.
export const upload = async (file, token, signal, report) => {
  const body = new FormData();
  body.set("token", token);
  body.set("file", file);
  let state = await inTurn(body, signal, report);
  if (state.id && !state.ready) report();
  while (state.id && !state.ready && !signal.aborted) [state] = await Promise.all([poll(state.id), pause(500)]);
  return state.id || [413, 422].includes(state.status) ? state : {};
};
