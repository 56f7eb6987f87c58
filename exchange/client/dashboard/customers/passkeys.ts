/** LG3: derives the seed from a passkey's PRF output. No server checks the passkey's signature, so the challenges are only random. */

import { PASSKEY_SALT, seedOfPasskey } from "../../../../crypto/login_seed.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import type { VenueJson } from "../../venue_site.ts";
import { LoginError, messageOf } from "./login_error.ts";

/** COSE: Ed25519, ES256 and RS256. */
const ALGORITHMS = [-8, -7, -257];
const NO_PRF = "This passkey cannot derive a key, since its provider lacks the PRF extension. Use another provider, or a wallet.";

/** WebAuthn refuses a site that is reached by an IP address. */
export const hasPasskeys = (): boolean => "PublicKeyCredential" in globalThis && !/^[\d.]+$|^\[/.test(location.hostname);

export const offersNewPasskeys = ({ hasSubdomains }: VenueJson): boolean => hasPasskeys() && hasSubdomains !== true;

const randomBytes = (): Uint8Array<ArrayBuffer> => crypto.getRandomValues(new Uint8Array(32));

/** Returns the new credential's id as hex. Throws LoginError. */
export async function createPasskey(venueName: string, signal: AbortSignal): Promise<string> {
  const name = `${venueName}, ${new Date().toISOString().slice(0, 16).replace("T", " ")} UTC`;
  const publicKey: PublicKeyCredentialCreationOptions = {
    rp: { name: venueName },
    // A repeated user id would replace the earlier passkey, and so lose its account.
    user: { id: randomBytes(), name, displayName: name },
    challenge: randomBytes(),
    pubKeyCredParams: ALGORITHMS.map((alg) => ({ type: "public-key", alg })),
    authenticatorSelection: { residentKey: "required", userVerification: "required" },
    extensions: { prf: {} },
  };
  const credential = await answered(navigator.credentials.create({ publicKey, signal }));
  // Some providers say nothing here, and still evaluate the PRF.
  if (credential.getClientExtensionResults().prf?.enabled === false) throw new LoginError(NO_PRF);
  return toHex(new Uint8Array(credential.rawId));
}

/** One prompt. Without an id, the customer chooses among this site's passkeys. The seed is hex. Throws LoginError. */
export async function seedOfCredential(
  id: string | undefined,
  signal: AbortSignal,
): Promise<{ readonly credential: string; readonly seed: string }> {
  const publicKey: PublicKeyCredentialRequestOptions = {
    challenge: randomBytes(),
    allowCredentials: id === undefined ? [] : [{ type: "public-key", id: new Uint8Array(fromHex(id)) }],
    // An authenticator has another PRF for a user whom it has not verified.
    userVerification: "required",
    extensions: { prf: { eval: { first: new Uint8Array(PASSKEY_SALT) } } },
  };
  const credential = await answered(navigator.credentials.get({ publicKey, signal }));
  // Some password managers return an array of numbers, which the constructor takes too.
  const output = new Uint8Array((credential.getClientExtensionResults().prf?.results?.first ?? []) as ArrayBuffer);
  if (output.length !== 32) throw new LoginError(NO_PRF);
  return { credential: toHex(new Uint8Array(credential.rawId)), seed: toHex(seedOfPasskey(output)) };
}

async function answered(request: Promise<Credential | null>): Promise<PublicKeyCredential> {
  const credential = await request.catch((cause: unknown) => {
    if (cause instanceof DOMException && cause.name === "NotAllowedError") return null;
    throw new LoginError(`The passkey failed: ${messageOf(cause)}`);
  });
  if (credential === null) throw new LoginError("No passkey was confirmed.");
  return credential as PublicKeyCredential;
}
