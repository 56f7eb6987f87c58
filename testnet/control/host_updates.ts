/** The messages between `up` and the host process during the start. */

import type { FailureCode } from "../../command/failure.ts";
import type { TestnetAccess } from "./banner.ts";
import type { LiveStatus } from "./status.ts";

/** The host's updates, one per line. The last is `up` or `failed`. */
export type HostUpdate =
  | { readonly type: "dashboard"; readonly address: string; readonly notice: string | undefined }
  | { readonly type: "progress"; readonly text: string }
  | { readonly type: "up"; readonly clusters: readonly { readonly status: LiveStatus; readonly access: TestnetAccess }[] }
  | { readonly type: "failed"; readonly code: FailureCode; readonly message: string };

/** Sent by `up` to acknowledge that the testnet is up. */
export const STAY = "stay";
