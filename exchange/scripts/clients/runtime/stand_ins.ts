/** What replaces the three listeners and the slow cryptography. `install.ts` puts each export in the place of its namesake. */

import { EventEmitter } from "node:events";
import { createFastSealing } from "../../../../simulator/cluster/fast_sealing.ts";
import { createFastBls } from "../../../../simulator/cluster/fast_signatures.ts";
import { assert } from "../../../../types/assert.ts";
import { programs } from "./clock.ts";

export { createEd25519Signer as signerOfSeed, ed25519PublicKeyOf } from "../../../../crypto/ed25519_sodium.ts";

export const bls = createFastBls();
export const sealing = createFastSealing();

export const loadBlsBackend = () => Promise.resolve({ suite: bls });
export const loadSealingBackend = () => Promise.resolve(sealing);
export const sodiumSealer = () => sealing;
/** Only the run's own bot reaches the Hyperliquid gateway. */
export const createSecp256k1Verifier = () => (): boolean => true;
/** The key files of a run protect nothing. */
export const scrypt = (): Uint8Array => new Uint8Array(32);

export function startRpcServer({ app }: { readonly app: unknown }) {
  const close = publish(app);
  return Promise.resolve({ url: "", stop: () => Promise.resolve(close()) });
}

export const listen = (api: unknown) => Promise.resolve({ port: 0, close: publish(api) });

/** For the FIX gateway, in place of that of `node:net`. */
export function createServer(accept: unknown): EventEmitter {
  const server = new EventEmitter();
  return Object.assign(server, {
    address: () => ({ port: 0 }),
    listen() {
      setImmediate(() => server.emit("listening"));
      return Object.assign(server, { listening: true, close: publish(accept) });
    },
  });
}

/** Returns the function that stops listening. */
function publish(listener: unknown): () => void {
  const program = programs.getStore();
  assert(program !== undefined, "only a simulated program listens");
  program.listener = listener;
  return () => {
    program.listener = undefined;
  };
}
