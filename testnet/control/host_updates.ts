/** What `up` and the process that keeps the testnet say to each other while it starts. */

import type { FailureCode } from "../../node/command/failure.ts";
import type { LiveOptions } from "./live_testnet.ts";
import type { LiveStatus } from "./status.ts";

/** What `up` asks for. */
export type HostPlan = Pick<
  LiveOptions,
  "name" | "validators" | "application" | "applicationFile" | "runtime" | "load" | "receipts" | "modulePlans" | "moduleName"
>;

/** What it hears, a line each; the last one is `up` or `failed`. */
export type HostUpdate =
  | { readonly type: "dashboard"; readonly address: string }
  | { readonly type: "progress"; readonly text: string }
  | { readonly type: "up"; readonly status: LiveStatus }
  | { readonly type: "failed"; readonly code: FailureCode; readonly message: string };

/** Said by `up` when it has heard that the testnet is up. */
export const STAY = "stay";
