/** Stands in for client/runtime_bls.ts, runtime_sealer.ts and runtime_packages.ts in the page, which loads no native library (CL29) and
 *  proves one thing at a time. */

import { createNobleBackend } from "../../crypto/bls_noble.ts";

export const defaultBls = /* @__PURE__ */ createNobleBackend();
export const rememberingBls = <Verifier>(bls: Verifier): Verifier => bls;
export const sodiumSealer = (): undefined => undefined;
export const inBackground = (): (() => undefined) => () => undefined;
export const loadPackage = (): Promise<never> => Promise.reject(new Error("a page loads no package"));
