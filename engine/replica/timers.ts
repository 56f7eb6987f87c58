/** The names of the replica's timers. */

import type { ConsensusTimer } from "../../consensus/interface.ts";

/** sync: catch-up. bodies: grace before missing transactions are asked for, and repetition.
 *  republish: our clients' transactions that still wait are published again. lists: a newer inclusion list may be sent.
 *  opening: what the decryption of sealed lanes waits for. overdue: certified content that is not final becomes work. relay: M9.
 *  hedge: an open request is sent to another peer too. lease: RS14. keygen: KG10. header, quiet: CL32. barrier: CL75. */
export type ReplicaTimer =
  | ConsensusTimer
  | "sync"
  | "bodies"
  | "republish"
  | "lists"
  | "opening"
  | "overdue"
  | "relay"
  | "hedge"
  | "lease"
  | "keygen"
  | "header"
  | "quiet"
  | "barrier";
