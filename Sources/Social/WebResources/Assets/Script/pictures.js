import { all, make, say } from "./texts.js";

// Draws a bitmap on a canvas whose longer side is at most `side`.
const paint = (bitmap, side) => {
  const scale = Math.min(1, side / Math.max(bitmap.width, bitmap.height));
  const canvas = make("canvas", { width: Math.round(bitmap.width * scale), height: Math.round(bitmap.height * scale) });
  canvas.getContext("2d").drawImage(bitmap, 0, 0, canvas.width, canvas.height);
  return canvas;
};

// Browsers that cannot write WebP write PNG instead. In a JPEG, transparent parts would turn black.
const typeFor = (canvas) => {
  const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
  for (let place = 3; place < data.length; place += 4) if (data[place] < 255) return "image/webp";
  return "image/jpeg";
};

// A picture that is too large, or in a format that the server does not read, becomes a smaller one. An animation would stand still, so it stays as it
// is, and the server says that it is too large.
const shrink = async (file, bitmap, input) => {
  const most = Number(input.dataset.most);
  const isTaken = file.size <= most && input.accept.split(",").includes(file.type);
  if (isTaken || file.type === "image/gif") return file;
  for (let side = 2048; side >= 256; side /= 2) {
    const canvas = paint(bitmap, side);
    const blob = await new Promise((done) => canvas.toBlob(done, typeFor(canvas), 0.85));
    if (blob && blob.size <= most) return new File([blob], "picture", { type: blob.type });
  }
  return file;
};

// Lets the user choose, drop or paste pictures, each with its description beside it. Returns a function that puts a
// picture into a field of the form.
export const preparePictures = (form) => {
  const pairs = all(".pair", form);
  const inputs = pairs.map((pair) => pair.querySelector("input[type=file]"));
  const button = form.querySelector("button[type=submit]");
  if (pairs.length === 0) return;
  const tooMany = make("p", { role: "alert" });
  pairs[0].before(tooMany);
  // Opening the pictures section opens the file chooser at once.
  const part = pairs[0].closest("details");
  part.querySelector("summary").addEventListener("click", () => {
    if (!part.open && inputs.every(isFree)) inputs[0].click();
  });

  // The form shows the chosen pictures, each with its description, and a field for one more.
  const isFree = (input) => input.files.length === 0;
  const arrange = () => {
    const free = inputs.findIndex(isFree);
    pairs.forEach((pair, place) => {
      pair.hidden = isFree(inputs[place]) && place !== free;
      pair.lastElementChild.hidden = isFree(inputs[place]);
    });
  };
  const put = async (input, file) => {
    const pair = input.closest(".pair");
    const files = new DataTransfer();
    let thumbnail = "";
    if (file) {
      const remove = make("button", { type: "button", className: "button small plain" }, say("Remove"),
        make("span", { className: "unseen" }, " – ", pair.querySelector("label").textContent));
      remove.addEventListener("click", () => {
        put(input, null);
        pair.querySelector("input:not([type=file])").value = "";
        inputs.find(isFree).focus();
      });
      thumbnail = make("div", { className: "thumbnail" }, remove);
      try {
        const bitmap = await createImageBitmap(file);
        thumbnail.prepend(paint(bitmap, 160));
        files.items.add(await shrink(file, bitmap, input));
      } catch {
        // The browser cannot read this file as a picture. Send it anyway, and let the server report the problem.
        files.items.add(file);
      }
    }
    for (const old of all(".thumbnail", pair)) old.remove();
    pair.prepend(thumbnail);
    input.files = files.files;
    arrange();
    form.dispatchEvent(new Event("change"));
  };
  const add = async (files) => {
    button.disabled = true;
    const room = inputs.filter(isFree).length;
    for (const file of files.slice(0, room)) await put(inputs.find(isFree), file);
    button.disabled = false;
    // The limit includes the pictures that came with the form when it was sent before.
    const most = inputs.length + all("[name=media]", form).length;
    tooMany.textContent = files.length <= room
      ? "" : say("A post has at most {1} pictures; this one has {2}.", most, most - room + files.length);
    part.open = true;
  };

  for (const input of inputs) {
    input.multiple = true;
    input.addEventListener("change", () => {
      const files = Array.from(input.files);
      put(input, null);
      add(files);
    });
  }
  const pictures = (data) => Array.from(data.files).filter((file) => file.type.startsWith("image/"));
  form.addEventListener("paste", (event) => {
    // Text that was copied in another program may come with a picture of itself.
    if (event.clipboardData.types.includes("text/plain") || pictures(event.clipboardData).length === 0) return;
    event.preventDefault();
    add(pictures(event.clipboardData));
  });
  form.addEventListener("dragover", (event) => {
    if (event.dataTransfer.types.includes("Files")) event.preventDefault();
  });
  form.addEventListener("drop", (event) => {
    if (pictures(event.dataTransfer).length === 0) return;
    event.preventDefault();
    add(pictures(event.dataTransfer));
  });
  arrange();
  return put;
};

// On the profile form, a chosen avatar or header replaces the old one at once.
for (const input of all(".portrait input[type=file]")) {
  input.addEventListener("change", async () => {
    const [file, former] = [input.files[0], input.parentNode.querySelector("img")];
    for (const old of all("canvas", input.parentNode)) old.remove();
    if (former) former.hidden = Boolean(file);
    if (!file) return;
    try {
      const bitmap = await createImageBitmap(file);
      input.before(paint(bitmap, 900));
      const files = new DataTransfer();
      files.items.add(await shrink(file, bitmap, input));
      input.files = files.files;
    } catch { /* no picture that this browser knows: the server says so */ }
  });
}
