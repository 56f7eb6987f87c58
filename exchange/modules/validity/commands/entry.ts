/** `sealstone/prover`: what the operator of a private rollup needs besides the SDK, for programs on Node and Deno. */

export { type Prover, startProver } from "../node/kimchi/prover.ts";
export { type DirectoryStore, openOperatorStore } from "../node/operator_host.ts";
