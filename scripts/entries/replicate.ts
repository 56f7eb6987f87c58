/** `sealstone/replicate`: `replicate` without the rest of the SDK, for a program that gets its client from `startNode`. */

export { replicate } from "../../replicate/index.ts";
export { ReplicaError, type ReplicatedEntry } from "../../replicate/interface.ts";
