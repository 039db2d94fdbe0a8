import { all, make } from "./texts.js";

// Draws a bitmap on a canvas whose longer side is at most `side`.
export const paint = (bitmap, side) => {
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
export const shrink = async (file, bitmap, input) => {
  const most = Number(input.dataset.most);
  const isTaken = !(file.size > most) && input.accept.split(",").includes(file.type);
  if (isTaken || file.type === "image/gif") return file;
  for (let side = 2048; side >= 256; side /= 2) {
    const canvas = paint(bitmap, side);
    const blob = await new Promise((done) => canvas.toBlob(done, typeFor(canvas), 0.85));
    if (blob && blob.size <= most) return new File([blob], "picture", { type: blob.type });
  }
  return file;
};

// In the settings, a chosen picture replaces the old one at once.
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
