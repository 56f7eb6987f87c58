/** The validator's configuration file, in JSON. Paths are relative to the file, or begin with "~/"; unknown keys are errors. It holds no
 *  secrets: the key file's passphrase comes from the environment variable named by `passphraseEnv`, or from a file named on the command
 *  line. */

import * as z from "zod";
import { usageFailure } from "../../command/failure.ts";
import { PLANNED_ROUND_TRIP_MS_MAX } from "../../consensus/distance.ts";
import type { Checkpoint } from "../../engine/replica/state_sync/interface.ts";
import type { Activation } from "../../ledger/modules/legacy.ts";
import type { BoundariesHash } from "../../types/blocks/boundary.ts";
import { type BlockHash, Epoch, Height } from "../../types/ids.ts";
import { VALIDATORS_MAX } from "../../types/limits.ts";
import type { MarketParameters } from "../../types/markets/parameters.ts";
import type { MembersParameters } from "../../types/members/members.ts";
import { RETURNED_HEIGHTS_MAX, type ReturnedLanes } from "../operator/returned_lanes.ts";
import { addresses, addressMistakeOf, hostPort, ownAddress, TLS_ADDRESS, TLS_HINT } from "./address_schemas.ts";
import { type BuilderConfig, builderSchema } from "./builder_config.ts";
import { resolveConfigPath } from "./config_path.ts";
import { marketsFromJson, marketsSchema, membersSchema } from "./genesis_file.ts";
import { checkJson, readJsonFile, type Warn } from "./json_file.ts";
import { integer, strict } from "./schema_parts.ts";

export const PASSPHRASE_ENV = "SEALSTONE_PASSPHRASE";

/** Configuration as the node uses it: paths absolute, defaults filled in. */
export interface NodeConfig {
  readonly genesis: string;
  readonly keyFile: string;
  readonly passphraseEnv: string;
  /** RS7: the remote signer that has the validator's keys. `keyFile` is then a node's key file. Left out: the keys are local. */
  readonly signer?: { readonly address: string; readonly key: string; readonly disownedView?: number | undefined } | undefined;
  readonly dataDirectory: string;
  /** A second copy of the store's counter, outside the data directory. It reveals a rollback of the whole directory. */
  readonly counterFile: string | undefined;
  readonly listen: readonly string[];
  readonly announce: readonly string[];
  readonly peers: readonly PeerConfig[];
  /** CN1: admits only validators, registered builders and these nodes. `closedOf` gives the default. */
  readonly closed?: { readonly ownNodes: readonly string[] } | undefined;
  readonly open?: boolean | undefined;
  readonly rpc: {
    readonly host: string;
    readonly port: number;
    /** The origins that CORS allows; "*" allows any. */
    readonly origins: readonly string[];
    /** Keeps and serves the history of accounts. */
    readonly history: boolean;
    /** Serves the dashboard at `/`. */
    readonly dashboard: boolean;
    readonly feedMb?: number | undefined;
    /** E36: URLs of archive nodes, for clients that ask for pruned history. */
    readonly archives?: readonly string[] | undefined;
  };
  readonly log: { readonly level: LogLevel };
  /** The minimum time from the start of a view to our proposal, so that blocks fill under load. Undefined: derived from the measured cost
   *  of views (V1). */
  readonly proposeDelayMs: number | undefined;
  /** LT6: the longest round trip between two validators. Undefined: it is measured. */
  readonly roundTripMs?: number | undefined;
  /** R15: from this height on, this validator supports switching the chain to rules 2. Undefined: it does not. */
  readonly newRulesFromHeight: number | undefined;
  /** SL6: heights whose sealed transactions can never be decrypted, and are returned unopened. All nodes of the chain must agree on this. */
  readonly returnedLanes: ReturnedLanes | undefined;
  /** E33: how much history to keep, in GB (10^9 bytes) on disk. "all" makes an archive node. */
  readonly history: "all" | number;
  /** E30: like an archive node, it uses state sync only if no peer has its next block. */
  readonly preferBlockSync?: boolean | undefined;
  /** X8: activates markets, with these parameters, on a chain that began without them. All nodes of the chain must agree on this. */
  readonly markets: Activation<MarketParameters> | undefined;
  /** E38: activates validator set changes, with these parameters, on a chain that began without members. All nodes of the chain must
   *  agree on this. */
  readonly members: Activation<MembersParameters> | undefined;
  /** E25: a weak subjectivity checkpoint, that is, a final block from a source that the operator trusts. Everything loaded from peers
   *  must be on its chain. "genesis" trusts whatever the genesis validators and their successors have signed, however long ago the set
   *  changed. */
  readonly checkpoint: Checkpoint | "genesis" | undefined;
  /** Follows the chain and serves RPC without signing anything. */
  readonly observer: boolean;
  /** E45: the chain got members or builders by an upgrade plan, so this node may be a candidate or a builder although genesis allows
   *  neither. It changes no result of execution. */
  readonly upgradedChain: boolean;
  /** Whether this validator accepts builders' bids for the blocks that it proposes. */
  readonly bids: boolean;
  /** Makes this node a builder that bids with the key file's account. Undefined for other nodes. */
  readonly builder: BuilderConfig | undefined;
  /** TH1: threads beside the main one and the verifiers; left out: chosen from the number of cores. */
  readonly threads?: number | undefined;
  /** Threads that check transaction signatures; undefined: chosen from the number of cores. */
  readonly signatureWorkers: number | undefined;
  /** ET1: whether those threads keep tables for busy keys; left out: they do. */
  readonly signatureTables?: boolean | undefined;
  /** SH3: threads that execute shards; left out: none. */
  readonly shardWorkers?: number | undefined;
  /** FE11: the block time of one step of the load forecast; left out: a second. */
  readonly forecastStepMs?: number | undefined;
  readonly blobsGb?: number | undefined;
  /** SP11: "shared" relies on other validators' attestations for most signatures in their batches. */
  readonly signatures: "all" | "shared";
}

export interface PeerConfig {
  /** The peer's validator index in genesis. Undefined: any node of the chain, as needed where the validator set changes. */
  readonly validator: number | undefined;
  readonly addresses: readonly string[];
}

const LOG_LEVELS = ["fatal", "error", "warn", "info", "debug", "trace", "silent"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

const path = (what: string) => z.string({ error: `must be a path to ${what}` }).min(1, { error: `must be a path to ${what}` });

/** Accepts an origin as browsers send it: "https://wallet.example", "http://localhost:5173", "capacitor://localhost". */
function isOrigin(text: string): boolean {
  if (text === "*") return true;
  return /^[a-z][a-z0-9+.-]*:\/\/[^/?#\s]+$/.test(text) && URL.canParse(text) && ["null", text].includes(new URL(text).origin);
}

/** The default for newly generated configurations. */
export const HISTORY_GB_DEFAULT = 64;
/** A few segments of each log. */
const HISTORY_GB_MIN = 0.25;

const blockHashError = { error: "must be the hash of a block, as `sealstone checkpoint` prints it" };
const boundariesHashError = { error: "must be a hash, as `sealstone checkpoint` prints it" };
const checkpoint = strict({
  height: integer(1, Number.MAX_SAFE_INTEGER).describe("The height of the trusted block."),
  hash: z
    .string(blockHashError)
    .regex(/^[0-9a-f]{64}$/, blockHashError)
    .transform((hash) => hash as BlockHash)
    .describe("The hash of that block, in hex."),
  epoch: integer(0, Number.MAX_SAFE_INTEGER)
    .transform(Epoch.of)
    .optional()
    .describe("The epoch of that block. Give it together with `boundariesHash`."),
  boundariesHash: z
    .string(boundariesHashError)
    .regex(/^[0-9a-f]{64}$/, boundariesHashError)
    .transform((hash) => hash as BoundariesHash)
    .optional()
    .describe("The hash of all validator set changes up to that epoch, in hex."),
})
  .refine(({ epoch, boundariesHash }) => (epoch === undefined) === (boundariesHash === undefined), {
    error: 'must have both "epoch" and "boundariesHash", as `sealstone checkpoint` prints them',
  })
  .transform((named): Checkpoint => ({ ...named, height: Height.of(named.height) }));

const signerKeyError = { error: "must be the signer's public key, 64 hex digits, as `sealstone signer status` prints it" };
const signer = strict({
  address: hostPort.describe("The signer's host and port."),
  key: z
    .string(signerKeyError)
    .regex(/^[0-9a-f]{64}$/i, signerKeyError)
    .toLowerCase()
    .describe("The public key of the signer's connections, in hex."),
  disownedView: integer(1, Number.MAX_SAFE_INTEGER)
    .optional()
    .describe("Only after a hostile node was shut out: the view in which its fast vote halts the chain. Never set it after a crash."),
});

export const configSchema = strict({
  genesis: path("the genesis file").describe("The path of the genesis file."),
  keyFile: path("the key file").describe("The path of the encrypted key file. Never run two processes with the same key."),
  passphraseEnv: z
    .string({ error: "must be the name of an environment variable" })
    .regex(/^[A-Za-z_][A-Za-z0-9_]*$/, { error: "must be the name of an environment variable (letters, digits, _)" })
    .default(PASSPHRASE_ENV)
    .describe("The environment variable that holds the key file's passphrase. `--passphrase-file` takes precedence."),
  signer: signer
    .optional()
    .describe("The remote signer that holds the validator's keys. `keyFile` then names the file that the signer's commands wrote."),
  dataDirectory: path("a directory of this validator's own").describe(
    "The directory for blocks, snapshots and the record of what this node has signed.",
  ),
  counterFile: path("a file outside the data directory")
    .optional()
    .describe("A file on another disk, from which the node detects that its data directory was wiped or rolled back."),
  listen: addresses(
    1,
    ownAddress.refine((address) => !TLS_ADDRESS.test(address), { error: TLS_HINT }),
  ).describe("The multiaddrs on which peers connect, such as `/ip4/0.0.0.0/tcp/4001`. Append `/ws` for WebSocket."),
  announce: addresses(0, ownAddress)
    .default([])
    .describe("The multiaddrs that peers are told in place of `listen`. Set them behind NAT or a proxy."),
  peers: z
    .array(
      strict({
        validator: integer(0, VALIDATORS_MAX - 1)
          .optional()
          .describe("The peer's index in the genesis. Leave it out for a full node, and where the validator set can change."),
        addresses: addresses(1).describe("The peer's multiaddrs."),
      }),
      {
        error: 'must be a list of { "validator": index, "addresses": [multiaddr] }',
      },
    )
    .max(VALIDATORS_MAX, { error: `must list at most ${VALIDATORS_MAX} peers` })
    .default([])
    .describe("The nodes that this one dials and stays connected to."),
  closed: strict({
    ownNodes: addresses(0, ownAddress).default([]).describe("The multiaddrs of this node's own full nodes, one each. It dials them."),
  })
    .optional()
    .describe("Admits only the present and next validators, registered builders and own nodes, and publishes no address."),
  open: z
    .boolean()
    .optional()
    .describe("Lets anybody connect where `closed` is the default: on a chain of raw bytes, or with a `private` genesis."),
  rpc: strict({
    host: z
      .string({ error: "must be an address to listen on" })
      .min(1)
      .default("127.0.0.1")
      .describe("The address to listen on. Put a proxy in front of a public one."),
    port: integer(0, 65_535).describe("The port to listen on. 0 picks a free one."),
    origins: z
      .array(
        z.string().refine(isOrigin, { error: 'must be "*" or the origin of a page, such as "https://wallet.example", without a path' }),
        {
          error: 'must be a list of origins such as "https://wallet.example"',
        },
      )
      .max(64, { error: "must list at most 64 origins" })
      .default([])
      .describe("The web origins that CORS allows, such as `https://wallet.example`, or `*` for all."),
    history: z
      .boolean({ error: "must be true or false" })
      .default(true)
      .describe("Keeps and serves the indexes of account history, orders and trades."),
    dashboard: z.boolean({ error: "must be true or false" }).default(false).describe("Serves the dashboard at `/`."),
    feedMb: z
      .int({ error: "must be a whole number from 0 to 2048" })
      .min(0)
      .max(2_048)
      .optional()
      .describe("Memory for what is pushed to pages, in MiB. Defaults to 256. With 0 there is no feed, and pages poll."),
    archives: z
      .array(z.url({ protocol: /^https?$/, error: 'must be the URL of an RPC, such as "https://archive.example"' }).max(256))
      .max(8, { error: "must list at most 8 archives" })
      .optional()
      .describe("URLs of archive nodes. A client that asks for pruned history is referred to them."),
  }).describe("The HTTP server for the RPC, health checks and metrics."),
  log: strict({
    level: z
      .enum(LOG_LEVELS, { error: `must be one of ${LOG_LEVELS.join(", ")}` })
      .default("info")
      .describe("The least severe level that is logged."),
  })
    .default({
      level: "info",
    })
    .describe("The log, which goes to standard error as JSON lines."),
  proposeDelayMs: integer(0, 10_000)
    .optional()
    .describe("The minimum time from the start of a view to this validator's proposal. By default it follows the measured cost of views."),
  roundTripMs: integer(0, PLANNED_ROUND_TRIP_MS_MAX)
    .optional()
    .describe("The longest round trip between two validators, which timeouts then allow for. By default the node measures it."),
  newRulesFromHeight: integer(1, Number.MAX_SAFE_INTEGER)
    .optional()
    .describe("From this height on, this validator supports switching a chain from protocol rules 1 to rules 2."),
  returnedLanes: strict({
    fromHeight: integer(1, Number.MAX_SAFE_INTEGER).describe("The first of these heights."),
    toHeight: integer(1, Number.MAX_SAFE_INTEGER).describe("The last of these heights."),
  })
    .refine(({ fromHeight, toHeight }) => toHeight >= fromHeight && toHeight - fromHeight < RETURNED_HEIGHTS_MAX, {
      error: `toHeight must be fromHeight or above it, by less than ${RETURNED_HEIGHTS_MAX}`,
    })
    .optional()
    .describe(
      "Emergency only: heights whose sealed transactions can never be decrypted, and are returned unopened. It must be equal on all nodes.",
    ),
  // A configuration from before this key existed keeps all history.
  history: z
    .union([z.literal("all"), z.number().min(HISTORY_GB_MIN).max(1_000_000)], {
      error: `must be "all" or how many GB of history to keep, ${HISTORY_GB_MIN} or more`,
    })
    .default("all")
    .describe("How many GB of history to keep before old blocks are pruned. `all` makes an archive node."),
  preferBlockSync: z.boolean().optional().describe("Uses state sync only if no peer has the next block. An indexer's node needs this."),
  markets: strict({ fromHeight: integer(1, Number.MAX_SAFE_INTEGER).describe("The first height with markets."), ...marketsSchema.shape })
    .optional()
    .describe("Activates markets on a chain that began without them. It must be equal on all nodes."),
  members: strict({
    fromHeight: integer(1, Number.MAX_SAFE_INTEGER).describe("The first height at which the validator set can change."),
    ...membersSchema.shape,
  })
    .transform(({ fromHeight, ...parameters }): Activation<MembersParameters> => ({ fromHeight, parameters }))
    .optional()
    .describe("Activates validator set changes on a chain that began with a fixed set. It must be equal on all nodes."),
  checkpoint: z
    .union([z.literal("genesis"), checkpoint], { error: 'must be what `sealstone checkpoint` prints, or "genesis"' })
    .optional()
    .describe(
      "A trusted final block for state sync, as `sealstone checkpoint` prints it. `genesis` trusts all past validator sets instead.",
    ),
  observer: z
    .boolean({ error: "must be true or false" })
    .default(false)
    .describe("Makes this a full node, which follows the chain and serves the RPC but signs nothing."),
  upgradedChain: z
    .boolean({ error: "must be true or false" })
    .default(false)
    .describe("Lets a new node be a candidate validator or a builder on a chain that got members or builders by an upgrade plan."),
  bids: z
    .boolean({ error: "must be true or false" })
    .default(true)
    .describe("Accepts builders' bids for the blocks that this validator proposes."),
  builder: builderSchema.optional().describe("Makes this node a builder, which bids with the key file's account."),
  threads: integer(0, 3)
    .optional()
    .describe("Threads for the ledger, history and admission, in this order. The default is 3 from four cores on, 1 on three, else 0."),
  signatureWorkers: integer(0, 64)
    .optional()
    .describe("Threads that verify transaction signatures. With 0 the main thread does. The default is half the cores, from 1 to 8."),
  signatureTables: z
    .boolean({ error: "must be true or false" })
    .optional()
    .describe(
      "Lets those threads check busy keys twice as fast, from up to 24 MiB of tables. The default is true. No result depends on it.",
    ),
  shardWorkers: integer(0, 15)
    .optional()
    .describe("Threads that execute the shards beside the hub. With 0, the default, the main thread does. No result depends on it."),
  forecastStepMs: integer(10, 60_000)
    .optional()
    .describe("The length of one step of the load forecast, on a chain with congestion fees. The default is 1000."),
  blobsGb: integer(0, 1_000_000)
    .optional()
    .describe("The most disk space for pieces of blobs, in GB, beside `history`. Beyond it a validator signs no blob. The default is 32."),
  signatures: z
    .enum(["all", "shared"], { error: 'must be "all" or "shared"' })
    .default("all")
    .describe("With `shared`, this validator trusts signatures that over a third of the weight has checked, so such a third could forge."),
});

/** The file's content, as a tool that writes configurations produces it. */
export type ConfigFile = z.input<typeof configSchema>;

/** Reads and validates a configuration file. Throws CommandFailure "usage" naming every mistake by its path. Non-fatal problems go to
 *  `warn`. */
export async function readConfig(file: string, warn?: Warn): Promise<NodeConfig> {
  return completeConfig(await readJsonFile(file, "configuration", configSchema, warn), file, warn);
}

/** The same for a file's content as an object. Its paths are relative to the working directory. */
export function configOfObject(value: unknown, warn?: Warn): NodeConfig {
  return completeConfig(checkJson(value, "configuration object", configSchema), "object", warn);
}

function completeConfig(parsed: z.output<typeof configSchema>, file: string, warn: Warn | undefined): NodeConfig {
  if (parsed.signer !== undefined && (parsed.observer || parsed.builder !== undefined))
    throw usageFailure(
      `configuration ${file}: "signer" is for a validator; leave it out, or leave out "${parsed.observer ? "observer" : "builder"}"`,
    );
  if (parsed.open === true && parsed.closed !== undefined) throw usageFailure(`configuration ${file}: leave out "open" or "closed"`);
  const pathOf = (key: string, path: string): string => resolveConfigPath(path, { file, key, warn });
  // This is only a warning: the node can run without that peer, and a configuration that worked must keep working.
  for (const [peer, { addresses }] of parsed.peers.entries()) {
    for (const [index, mistake] of addresses.map(addressMistakeOf).entries())
      if (mistake !== undefined) warn?.(`configuration ${file}: peers[${peer}].addresses[${index}]: ${mistake}; it cannot be dialled`);
  }
  return {
    ...parsed,
    signatureWorkers: parsed.signatureWorkers,
    blobsGb: parsed.blobsGb,
    proposeDelayMs: parsed.proposeDelayMs,
    newRulesFromHeight: parsed.newRulesFromHeight,
    returnedLanes: parsed.returnedLanes,
    markets: parsed.markets && switchOf(parsed.markets),
    members: parsed.members,
    checkpoint: parsed.checkpoint,
    peers: parsed.peers.map(({ validator, addresses }) => ({ validator, addresses })),
    // A builder follows the chain as an observer does.
    observer: parsed.observer || parsed.builder !== undefined,
    builder: parsed.builder && {
      strategy: parsed.builder.strategy,
      endpoint: parsed.builder.endpoint,
      ...(parsed.builder.file !== undefined && { file: pathOf("builder.file", parsed.builder.file) }),
    },
    genesis: pathOf("genesis", parsed.genesis),
    keyFile: pathOf("keyFile", parsed.keyFile),
    dataDirectory: pathOf("dataDirectory", parsed.dataDirectory),
    counterFile: parsed.counterFile === undefined ? undefined : pathOf("counterFile", parsed.counterFile),
  };
}

function switchOf({ fromHeight, ...markets }: NonNullable<z.output<typeof configSchema>["markets"]>): Activation<MarketParameters> {
  return { fromHeight, parameters: marketsFromJson(markets) };
}
