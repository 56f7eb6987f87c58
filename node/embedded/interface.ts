/** What a program gives to `startNode`, and what it exchanges with the node's thread. */

import type { ConfigFile } from "../config/config.ts";
import type { ErrorData } from "../threads/errors.ts";
import type { PortEnd } from "../threads/port.ts";
import type { NodeResponse } from "./channel.ts";

/** A logger of pino fits, and so does `console`. */
export type NodeLogger = Readonly<Record<"error" | "warn" | "info" | "debug", (fields: Record<string, unknown>, message: string) => void>>;

export interface EmbeddedOptions {
  /** A configuration file, or its content. Paths in an object are relative to the working directory. */
  readonly config: string | URL | ConfigFile;
  /** The file that exports your `defineApplication`. The node's threads import it themselves. */
  readonly application?: string | URL | undefined;
  /** Of the key file. Default: from `passphraseFile`, or else from the environment variable that the configuration names. */
  readonly passphrase?: string | undefined;
  readonly passphraseFile?: string | URL | undefined;
  /** Gets the lines that `log.level` of the configuration lets through. Default: JSON lines on standard error. */
  readonly logger?: NodeLogger | undefined;
  /** Starts without the counter file. Set it only if the data directory is the newest, and was never restored from a copy. */
  readonly acceptMissingCounter?: boolean | undefined;
  /** Signs again after the data directory was emptied or restored. Set it for one start, and only if no other node has this key. */
  readonly resumeSigning?: boolean | undefined;
}

export interface NodeEnd {
  /** That of `sealstone validator`: 0 stopped, 1 configuration, 2 machine, 127 bug, 129 safety. Never restart after 129. */
  readonly exitCode: number;
  readonly reason: string;
}

export interface NodeFacts {
  /** Of the RPC. It stays the same when the node restarts itself. The node's client asks no other address (EN5). */
  readonly url: string;
  readonly chainId: string;
  /** The multiaddrs at which peers reach the node, as of its start. */
  readonly addresses: readonly string[];
}

/** Paths are absolute. */
export interface NodeSetup {
  readonly config: { readonly file: string } | { readonly json: string };
  readonly application: string | undefined;
  readonly passphrase: string | undefined;
  readonly passphraseFile: string | undefined;
  readonly acceptMissingCounter: boolean;
  readonly resumeSigning: boolean;
}

export interface NodeThreadData {
  readonly sealstoneNode: NodeSetup;
  readonly logEnd: PortEnd<string, never>;
}

/** The thread's last report is "ended" or "failed". The node's parts are stopped by then. */
export type NodeReport =
  /** `logFields` name the node in its log, and are undefined if that is silent. */
  | { readonly type: "ready"; readonly facts: NodeFacts; readonly logFields: object | undefined }
  | NodeResponse
  | { readonly type: "ended"; readonly end: NodeEnd }
  | { readonly type: "failed"; readonly error: ErrorData };
