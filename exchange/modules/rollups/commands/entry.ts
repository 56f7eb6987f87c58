/** `sealstone/rollups`: what `sealstone rollup sequence`, `verify` and `exit` do, for programs on Node and Deno. */

export type { RollupEvent } from "../node/offchain/chain.ts";
export {
  type ExitOptions,
  exitRollup,
  type ReplicaOptions,
  type RollupService,
  type SequencerOptions,
  startSequencer,
  startVerifier,
  type VerifierOptions,
} from "./services.ts";
