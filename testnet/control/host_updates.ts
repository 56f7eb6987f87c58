/** The messages between `up` and the host process during the start. */

import type { FailureCode } from "../../node/command/failure.ts";
import type { LiveOptions } from "./live_testnet.ts";
import type { LiveStatus } from "./status.ts";

/** What `up` asks for. */
export type HostPlan = Pick<
  LiveOptions,
  "name" | "validators" | "application" | "applicationFile" | "runtime" | "load" | "receipts" | "modulePlans" | "moduleName"
>;

/** The host's updates, one per line. The last is `up` or `failed`. */
export type HostUpdate =
  | { readonly type: "dashboard"; readonly address: string }
  | { readonly type: "progress"; readonly text: string }
  | { readonly type: "up"; readonly status: LiveStatus }
  | { readonly type: "failed"; readonly code: FailureCode; readonly message: string };

/** Sent by `up` to acknowledge that the testnet is up. */
export const STAY = "stay";
