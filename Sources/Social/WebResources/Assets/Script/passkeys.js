// Creates or uses a passkey, and sends the authenticator's response with the form.
const form = document.getElementById("passkey");
const failure = form.querySelector(".over");
const options = JSON.parse(form.dataset.options);
const decode = (text) => Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (letter) => letter.charCodeAt(0));
const encode = (bytes) => btoa(String.fromCharCode(...new Uint8Array(bytes ?? [])));
for (const item of options.allowCredentials ?? [options.user, ...options.excludeCredentials]) item.id = decode(item.id);

form.addEventListener("submit", async (event) => {
  event.preventDefault();
  if (form.ariaBusy) return;
  form.ariaBusy = "true";
  failure.hidden = true;
  try {
    // The page may have been open for longer than a challenge lasts.
    const { challenge } = await (await fetch("/login/challenge")).json();
    const publicKey = { ...options, challenge: decode(challenge) };
    const { rawId, response } = await navigator.credentials[options.user ? "create" : "get"]({ publicKey });
    form.elements.passkey.value = JSON.stringify({
      id: encode(rawId),
      clientData: encode(response.clientDataJSON),
      authenticatorData: encode(response.authenticatorData ?? response.getAuthenticatorData()),
      publicKey: encode(response.getPublicKey?.()),
      signature: encode(response.signature),
      user: encode(response.userHandle),
    });
    form.submit();
  } catch {
    failure.hidden = false;
  } finally {
    form.ariaBusy = null;
  }
});

if (window.PublicKeyCredential && location.hostname === (options.rpId ?? options.rp.id)) {
  form.hidden = false;
  document.getElementById("no-passkeys")?.remove();
}
