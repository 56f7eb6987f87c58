/** What all engines get: one network, and each validator's own configuration for the paths that the engine gives it. TN13 An engine's files for one
 *  machine have no key of another. */

import { type ConfigFile, HISTORY_GB_DEFAULT } from "../../node/config/config.ts";
import { addressOf, type PlacedValidator } from "./placement.ts";

export interface NetworkParts {
  readonly validators: readonly PlacedValidator[];
  /** The file's text. */
  readonly genesis: string;
  /** Key files' texts and their passphrases, by validator. */
  readonly keys: readonly string[];
  readonly passphrases: readonly string[];
  /** Where the machines have this project. */
  readonly source: string;
  /** Machines reach each other over IPv6. Containers have to be told; the peer port listens there in any case. */
  readonly usesIpv6: boolean;
}

export interface ExportedFile {
  /** Inside the exported directory. */
  readonly path: string;
  readonly text: string;
  /** For its owner alone. */
  readonly isSecret?: true;
}

/** An engine's files, from the parts alone. */
export type Engine = (parts: NetworkParts) => readonly ExportedFile[];

export interface NodeSettings {
  readonly genesis: string;
  readonly keyFile: string;
  readonly dataDirectory: string;
  /** Where the RPC listens. */
  readonly rpcHost: string;
  /** Left out: the size of the disk is unknown, and the default applies. */
  readonly historyGb?: number;
}

export function configurationOf(own: PlacedValidator, all: readonly PlacedValidator[], settings: NodeSettings): string {
  const { rpcHost, historyGb = HISTORY_GB_DEFAULT, ...paths } = settings;
  const config: ConfigFile = {
    ...paths,
    // A name may have an IPv6 address only. On a machine without IPv6, libp2p goes on with the first.
    listen: [`/ip4/0.0.0.0/tcp/${own.port}`, `/ip6/::/tcp/${own.port}`],
    announce: [addressOf(own)],
    peers: all.filter((other) => other !== own).map((other) => ({ validator: other.validator, addresses: [addressOf(other)] })),
    rpc: { host: rpcHost, port: own.rpcPort },
    history: historyGb,
  };
  return jsonText(config);
}

export const jsonText = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`;

export const nameOfValidator = (validator: number): string => `v${validator}`;
