/** What the module that runs users' programs gets from the kernel (MK38). Only `programs` does, and an application cannot. */

import type { AccountId } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { RemoteAccess } from "./remote.ts";

/** `hosting` of that module's context. */
export interface HostingAccess extends Pick<RemoteAccess, "isOpen" | "gasOf" | "gasPrice" | "countGas"> {
  /** Changes when a block or a dry run begins, so that what a module counts in memory can start anew. */
  readonly period: number;
  /** MK6: whether the kernel has ended the running handler, so that the exception under way is its own. */
  readonly isAborted: boolean;
  /** Ends the running handler with a code of the kernel. */
  abort(code: number): never;
  /** Runs the slots of one operation as another sender, by the rules of MK30, and returns its code. */
  runAs(sender: AccountId, slots: Uint8Array): number;
  /** Undefined unless the module is active in a version with a service. */
  serviceOf(api: ModuleApi): unknown;
  /** Undefined: there is no such asset. */
  decimalsOf(asset: number): number | undefined;
  /** In a query: runs `body` like an operation of `sender`, and takes everything back. `code` is 0, or that of an abort (MK6). */
  tryOut(sender: AccountId, body: () => void): { readonly code: number };
}
