/** The options of `createClient`, and the state that all methods of one client share. */

import type { AccountId, ChainId } from "../../types/ids.ts";
import type { Fetch } from "../http.ts";
import type { JoinSwitch } from "../joining.ts";
import { accountOfRecoveryKey, parseId, parseRecoveryKey, withRandomSignatures } from "../keys.ts";
import type { LightClientOptions } from "../light_client.ts";
import { SEND_DEADLINE_MS, type SenderOptions } from "../sender.ts";
import { type Signer, signatureOf } from "../signer.ts";
import { DEFAULT_URL } from "../testnet.ts";
import { type CheckModules, createModuleCheck } from "./activation.ts";
import { type Barrier, SeenHeights } from "./consistency.ts";
import { checkKeys, inputError, show } from "./errors.ts";
import { fail } from "./failures.ts";
import { createNodes, type Node, type Nodes, type NodesOptions } from "./nodes.ts";
import { createProgressCheck } from "./progress.ts";

export interface ClientOptions
  extends Pick<LightClientOptions, "checkpoint" | "bls" | "nowMs" | "ageMsMax">,
    Pick<NodesOptions, "firstCheckpoint">,
    JoinSwitch,
    Pick<SenderOptions, "suite" | "fee" | "feeCap"> {
  /** One node or gateway, or several in the order in which they are tried. Default: the local testnet. */
  readonly url?: string | readonly string[] | undefined;
  /** Another name for `url`. */
  readonly urls?: readonly string[] | undefined;
  /** The only thing that the client trusts. Without it, the first node that answers chooses the chain, and so the validators and assets. */
  readonly chainId?: string | undefined;
  /** The chain on which the account's private money was written, if this one has taken it over. This chain can then learn its amounts. */
  readonly earlierChain?: string | undefined;
  /** Signs and pays fees: a signer, a 32-byte seed as bytes or hex, or a recovery key. A client that only reads needs none. */
  readonly account?: Signer | Uint8Array | string | undefined;
  /** How long each stage of a call may wait: for a usable node, for the result, and for its proof. Default: 30 s. */
  readonly deadlineMs?: number | undefined;
  /** For each request; also how long a node may hold a transaction before the next node gets it too. Default: 5 s. */
  readonly requestDeadlineMs?: number | undefined;
  /** Default: the runtime's `fetch`. */
  readonly fetch?: Fetch | undefined;
  /** False uses HTTP alone. Default: transactions and fills take an order link, if the node offers one and `fetch` is the runtime's. */
  readonly orderLinks?: boolean | undefined;
}

/** EN6: the node that runs inside this program. */
export interface OwnNode {
  /** Asks a module's node part. Resolves with undefined if the node has no response now, or the signal aborts. */
  ask(module: string, request: unknown, signal: AbortSignal): Promise<unknown>;
}

export interface Session {
  /** Only the client of `startNode` has it. */
  readonly ownNode?: OwnNode | undefined;
  readonly options: ClientOptions & { readonly deadlineMs: number; readonly requestDeadlineMs: number };
  readonly signer: SenderOptions["account"] | undefined;
  readonly nodes: Nodes;
  /** CL16: false if a single node has chosen the chain, and so is trusted. */
  readonly provesTerms: boolean;
  readonly checkProgress: ReturnType<typeof createProgressCheck>;
  readonly checkModules: CheckModules;
  readonly seen: SeenHeights;
  readonly barrier: Barrier;
}

const OPTION_KEYS = [
  "url",
  "urls",
  "chainId",
  "earlierChain",
  "account",
  "checkpoint",
  "firstCheckpoint",
  "deadlineMs",
  "requestDeadlineMs",
  "fetch",
  "orderLinks",
  "join",
  "joinOrders",
  "bls",
  "suite",
  "fee",
  "feeCap",
  "nowMs",
  "ageMsMax",
] satisfies (keyof ClientOptions)[];
const REQUEST_DEADLINE_MS = 5_000;
/** Timers fire at once above this. */
const DEADLINE_MS_MAX = 2 ** 31 - 1;

/** Throws ClientError "badInput". Makes no request. Without `barrier`, linearizable reads fail. */
export function createSession(given: ClientOptions, barrier: Barrier = () => Promise.resolve(fail("noAccount"))): Session {
  // A misspelt `chainId` would otherwise switch verification off.
  checkKeys(given, OPTION_KEYS, "createClient({ url, account })");
  const { urls, chainId, deadlineMs, requestDeadlineMs } = connectionOf(given);
  for (const name of ["orderLinks", "join", "joinOrders"] as const)
    if (typeof (given[name] ?? false) !== "boolean") throw inputError(`\`${name}\` must be true or false, not ${show(given[name])}.`);
  const earlierChain = given.earlierChain === undefined ? undefined : idOf<ChainId>(given.earlierChain, "earlierChain");
  const options = { ...given, earlierChain, deadlineMs, requestDeadlineMs };
  const connected: Node[] = [];
  const nodes = createNodes({ ...options, urls, chainId, onConnected: (node) => connected.push(node) });
  const seen = new SeenHeights();
  return {
    options,
    signer: signerOf(given.account),
    nodes,
    provesTerms: chainId !== undefined || nodes.inOrder().length > 1,
    checkProgress: createProgressCheck(nodes),
    checkModules: createModuleCheck(),
    seen,
    barrier,
  };
}

/** The nodes, the chain and the deadlines, with their defaults. Throws ClientError "badInput". */
export function connectionOf(given: Pick<ClientOptions, "url" | "urls" | "chainId" | "deadlineMs" | "requestDeadlineMs">): {
  readonly urls: readonly string[];
  readonly chainId: ChainId | undefined;
  readonly deadlineMs: number;
  readonly requestDeadlineMs: number;
} {
  const { deadlineMs = SEND_DEADLINE_MS, requestDeadlineMs = REQUEST_DEADLINE_MS } = given;
  for (const [name, ms] of Object.entries({ deadlineMs, requestDeadlineMs }))
    if (typeof ms !== "number" || !(ms > 0 && ms <= DEADLINE_MS_MAX))
      throw inputError(`\`${name}\` must be a number of ms above 0, not ${show(ms)}.`);
  const urls = [given.url ?? given.urls ?? DEFAULT_URL].flat();
  if (urls.length === 0 || !urls.every((url) => typeof url === "string"))
    throw inputError(`\`url\` must be a string such as "${DEFAULT_URL}", or a list of at least one.`);
  const chainId = given.chainId === undefined ? undefined : idOf<ChainId>(given.chainId, "chainId");
  return { urls, chainId, deadlineMs, requestDeadlineMs };
}

/** Throws ClientError "badInput". */
export function idOf<Id extends string = AccountId>(text: string, name: string): Id {
  const id = parseId<Id>(text);
  if (id === undefined)
    throw inputError(
      `\`${name}\` must be 64 hex digits, not ${show(text)}.${typeof text === "object" ? " Of an account, pass its `id`." : ""}`,
    );
  return id;
}

/** No message repeats `account`, since it may be a seed. */
export function signerOf(account: ClientOptions["account"]): Session["signer"] {
  if (account === undefined) return undefined;
  if (typeof account === "object" && account !== null && "sign" in account) {
    const signingKey = account.signingKey === undefined ? undefined : idOf(account.signingKey, "account.signingKey");
    const { hedge, earlierKeys } = account;
    // CL20: the SDK recognizes a key that it holds by its function. Any other may need its `this`.
    const sign: Signer["sign"] = withRandomSignatures(account) === undefined ? (message) => signatureOf(account, message) : account.sign;
    return { id: idOf(account.id, "account.id"), signingKey, earlierKeys, hedge, sign };
  }
  const key = typeof account === "string" ? parseRecoveryKey(account) : { seed: account };
  const signer = key?.seed instanceof Uint8Array ? accountOfRecoveryKey(key) : undefined;
  if (signer === undefined)
    throw inputError(
      "`account` must be a signer { id, sign }, or a seed of 32 bytes or 64 hex digits. On a testnet, testnetAccount(0) is funded.",
    );
  return signer;
}

/** The given account, or the client's own. Throws ClientError "badInput". */
export function accountOf({ signer }: Session, given: string | undefined): AccountId {
  if (given !== undefined) return idOf(given, "account");
  if (signer === undefined) throw inputError("Name an `account` here, or give one to `createClient`.");
  return signer.id;
}
