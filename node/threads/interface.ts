/** A part of a node that can run on a thread of its own, and what such a thread exchanges with the main thread beside the part's messages. */

import type { ListedEntry } from "../modules/entry.ts";
import type { Logger } from "../operator/logger.ts";
import type { ThreadName } from "./count.ts";
import type { ErrorData } from "./errors.ts";
import type { ModuleListData } from "./module_list.ts";
import type { Port, PortEnd } from "./port.ts";

export interface PartContext<Setup, ToPart, FromPart> {
  readonly setup: Setup;
  readonly port: Port<FromPart, ToPart>;
  readonly log: Logger;
  readonly hasOwnThread: boolean;
  /** The node's module list, with the operator's application. A thread imports it anew, which takes time and memory. */
  readonly loadModules: () => Promise<readonly ListedEntry[]>;
  /** Ends the node. */
  readonly fail: (error: unknown) => void;
}

export interface RunningPart {
  stop(): Promise<void> | void;
}

export type Part<Setup, ToPart, FromPart> = (context: PartContext<Setup, ToPart, FromPart>) => RunningPart | Promise<RunningPart>;

export interface ThreadData {
  readonly name: ThreadName;
  readonly setup: unknown;
  readonly end: PortEnd<unknown, unknown>;
  readonly logEnd: PortEnd<string, never>;
  readonly logLevel: string;
  readonly modules: ModuleListData;
  readonly busyUs: BigInt64Array;
}

/** A thread sends each at most once. */
export type ThreadReport = { readonly type: "started" | "stopped" } | { readonly type: "failed"; readonly error: ErrorData };
