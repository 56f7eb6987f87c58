/** CT1: prepares this process for simulated runs. It cannot be undone, and must come before any node or client is loaded. */

import fs from "node:fs";
import { registerHooks, syncBuiltinESMExports } from "node:module";
import process from "node:process";
import { installClock } from "./clock.ts";

const STAND_INS = new URL("./stand_ins.ts", import.meta.url).href;
const FIX_GATEWAY = new URL("../../../integrations/fix/gateway.ts", import.meta.url).href;

/** By file, the export that `stand_ins.ts` replaces. */
const REPLACED = new Map([
  [new URL("../../../../node/rpc/http/server.ts", import.meta.url).href, "startRpcServer"],
  [new URL("../../../integrations/hyperliquid/listener.ts", import.meta.url).href, "listen"],
  [new URL("../../../../node/machine/bls_backend.ts", import.meta.url).href, "loadBlsBackend"],
  [new URL("../../../../node/machine/sealing_backend.ts", import.meta.url).href, "loadSealingBackend"],
  [new URL("../../../../client/runtime_sealer.ts", import.meta.url).href, "sodiumSealer"],
  [new URL("../../../../crypto/secp256k1.ts", import.meta.url).href, "createSecp256k1Verifier"],
  [new URL("../../../../client/runtime_ed25519.ts", import.meta.url).href, "signerOfSeed"],
  [new URL("../../../../crypto/ed25519_noble.ts", import.meta.url).href, "ed25519PublicKeyOf"],
  [new URL("../../../../node/config/scrypt.ts", import.meta.url).href, "scrypt"],
]);

export function installRuntime(): void {
  installClock();
  installFiles();
  installUsage();
  registerHooks({
    resolve: (specifier, context, next) =>
      next(specifier === "node:net" && context.parentURL === FIX_GATEWAY ? STAND_INS : specifier, context),
    load(url, context, next) {
      const name = REPLACED.get(url);
      if (name === undefined) return next(url, context);
      return { format: "module", shortCircuit: true, source: `export * from "${url}?real"; export { ${name} } from "${STAND_INS}";` };
    },
  });
}

/** A node's status shows what its process uses, and a hostile node derives its lies from that. */
function installUsage(): void {
  process.cpuUsage = () => ({ user: 0, system: 0 });
  process.memoryUsage.rss = () => 2 ** 27;
}

/** Reads and writes end at once, since a thread pool would end them in any order. No run has a power cut, so nothing is synced. */
function installFiles(): void {
  const atOnce = (call: (...given: never[]) => unknown, given: unknown[]) => new Promise((resolve) => resolve(call(...(given as never[]))));
  const skip = (): void => undefined;
  Object.assign(fs, { fdatasyncSync: skip, fsyncSync: skip });
  for (const name of ["open", "read", "writeFile", "writev", "fdatasync", "close", "rename"] as const) {
    const withCallback = (...given: unknown[]): void => {
      const done = given.pop() as (error: unknown, result?: unknown, buffer?: unknown) => void;
      atOnce(fs[`${name}Sync`], given).then((result) => done(null, result, given[1]), done);
    };
    Object.assign(fs, { [name]: withCallback });
  }
  for (const name of ["readFile", "writeFile", "stat", "access", "chmod"] as const)
    Object.assign(fs.promises, { [name]: (...given: unknown[]) => atOnce(fs[`${name}Sync`], given) });
  syncBuiltinESMExports();
}
