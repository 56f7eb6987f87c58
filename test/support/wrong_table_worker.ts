/** The real signature worker for tests, except that its tables compute k = 0. libsodium's own verification does not use this binding. */

// biome-ignore lint/correctness/noUnresolvedImports: the package is CommonJS.
import sodium from "sodium-native";

Object.assign(sodium, { crypto_core_ed25519_scalar_reduce: (result: Uint8Array) => result.fill(0) });
await import("../../node/ingress/signature_worker.ts");
