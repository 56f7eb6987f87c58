/** The declaration of the shards module: order books on several threads (SPEC.md). */

export { shards } from "../../types/shards/shards.ts";
