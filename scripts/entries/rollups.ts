/** `sealstone/rollups`: what `sealstone rollup sequence`, `verify` and `exit` do, for programs on Node and Deno. */

export {
  type ExitOptions,
  exitRollup,
  type ReplicaOptions,
  type RollupService,
  type SequencerOptions,
  startSequencer,
  startVerifier,
  type VerifierOptions,
} from "../../modules/rollups/commands/services.ts";
export type { RollupEvent } from "../../modules/rollups/node/offchain/chain.ts";
