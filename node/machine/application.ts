/** Chooses the application that genesis names, and gives the RPC its one query that consensus does not know of. */

import { randomBytes } from "node:crypto";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf, useHashPairs } from "../../crypto/hashes.ts";
import type { FinalizedBlock } from "../../engine/replica/interface.ts";
import { findGenesisError, genesisAdviceOf } from "../../ledger/genesis_state.ts";
import { createLedger, type Ledger, type AccountAnswer as LedgerAccount, type LedgerOptions } from "../../ledger/ledger.ts";
import { WrongInheritance } from "../../ledger/modules/hooks.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import { createNullApplication } from "../../ledger/null_application.ts";
import type { PairHasher } from "../../ledger/tables/pair_hasher.ts";
import { wasmPairHasher } from "../../ledger/tables/pair_hasher_wasm.ts";
import type { TransactionCodeName } from "../../ledger/transactions/result_codes.ts";
import type { FrozenMarkets } from "../../modules/markets/state/frozen_markets.ts";
import { hashMarketParameters } from "../../modules/markets/state/genesis_markets.ts";
import { frozenMarketsOf, type MarketsSwitch, marketsOf } from "../../modules/markets/state/index.ts";
import { type MembersSwitch, markOfSwitch } from "../../modules/members/state/members_switch.ts";
import type { Application, ExecutableBlock, ExecutionResult } from "../../types/application.ts";
import { blockHeaderCodec } from "../../types/blocks/block.ts";
import type { Builder } from "../../types/blocks/builder.ts";
import { toHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { AccountId, ChainId, Height } from "../../types/ids.ts";
import type { MarketsReader } from "../../types/markets/markets.ts";
import type { MarketsPlan } from "../../types/markets/markets_plan.ts";
import { certificateCodec } from "../../types/votes/vote.ts";
import { CommandFailure, messageOf } from "../command/failure.ts";
import { withMembers } from "../config/chain_members.ts";
import type { NodeConfig } from "../config/config.ts";
import { readStateFile, stateFailure, stateFileOf } from "../config/state_file.ts";
import type { NodeModuleEntry } from "../modules/entry.ts";
import { loadStates } from "../modules/entry.ts";
import type { Logger } from "../operator/logger.ts";
import type { AccountAnswer } from "../rpc/core.ts";
import { type CertifiedState, createCertifiedAccounts } from "../rpc/readers/certified_accounts.ts";
import { loadBlsSuite } from "./bls_suite.ts";

export interface AccountQuery {
  readonly account: string;
  readonly asset: number;
  /** Taken by what waits to be ordered: whoever asks for a free one should not get them. */
  readonly waitingNonces?: readonly number[];
}

export interface NodeApplication {
  readonly application: Application;
  /** Does this result code say that a sealed transaction paid and had no content that could run? */
  isFailedContent(code: number): boolean;
  account(query: AccountQuery): AccountAnswer;
  /** Blocks were executed; in order. */
  noteFinal(blocks: readonly FinalizedBlock[], nowMs: number): void;
  /** Undefined: this chain has no markets, neither now nor later. */
  readonly marketsPlan: MarketsPlan | undefined;
  /** The state after the last executed block; undefined while there are none. */
  readonly markets: CertifiedMarkets | undefined;
  /** Tells of each block that is executed from now on, replayed ones included. */
  listen(listener: ExecutionListener): void;
  /** Undefined where the application is no ledger. */
  readonly tableSizes: Ledger["tableSizes"] | undefined;
}

export interface CertifiedMarkets {
  readonly reader: MarketsReader;
  /** What validators certified lately, as accounts are proven. Undefined: nothing since the start. */
  readonly certified: (CertifiedText & { readonly frozen: FrozenMarkets }) | undefined;
}

export interface ExecutionListener {
  beforeBlock(height: Height, historyEdge: Ledger["historyEdge"]): void;
  onExecuted(block: ExecutableBlock, result: ExecutionResult, markets: MarketsReader | undefined): void;
  beforeSnapshot(): void;
}

/** What an application follows from. */
export interface ApplicationChain {
  readonly genesis: Genesis;
  readonly chainId: ChainId;
  /** X8. */
  readonly marketsSwitch: MarketsSwitch | undefined;
  /** E38. */
  readonly membersSwitch: MembersSwitch | undefined;
  /** E16: read where genesis has an origin. */
  readonly stateFile: string;
  readonly modules: readonly NodeModuleEntry[];
}

export function chainOf(
  genesis: Genesis,
  config: Pick<NodeConfig, "genesis" | "markets" | "members">,
  modules: readonly NodeModuleEntry[],
): ApplicationChain {
  const { markets: marketsSwitch, members: membersSwitch } = config;
  return { genesis, chainId: chainIdOf(genesis), marketsSwitch, membersSwitch, stateFile: stateFileOf(config.genesis), modules };
}

/** A fresh application at genesis. Throws CommandFailure "usage" for a genesis that no application of this release can start from, and for markets or members that the
 *  chain cannot get. */
export async function createApplication(chain: ApplicationChain, log: Pick<Logger, "info" | "warn">): Promise<NodeApplication> {
  const { genesis, chainId } = chain;
  const hasher = await loadPairHasher(log);
  useHashPairs(hasher.hashPairs);
  if (chain.marketsSwitch !== undefined) {
    const { fromHeight, parameters } = chain.marketsSwitch;
    log.info({ fromHeight, parameters: hashMarketParameters(parameters) }, "this chain gets markets; all nodes must say the same");
  }
  const { membersSwitch } = chain;
  if (membersSwitch !== undefined) {
    const mark = markOfSwitch(genesis, membersSwitch).toString(16);
    log.info({ fromHeight: membersSwitch.fromHeight, mark }, "this chain gets members; all nodes must say the same");
  }
  const members = membersSwitch ?? (genesis.members && { parameters: genesis.members });
  if (members !== undefined) {
    const fromHeight = members.parameters.epochRules2FromHeight;
    if (fromHeight !== undefined) log.info({ fromHeight }, "this chain follows epoch rules 2; all nodes must name the same height");
    else log.warn('this chain follows epoch rules 1; see "Epoch rules" in docs/operate/members.md for why and how to switch');
  }
  const modules = await loadStates(chain.modules);
  switch (genesis.application) {
    case "ledger":
      return ledgerApplication(chain, { modules, hasher, suites: members && { bls: (await loadBlsSuite()).suite, verifyEd25519 } });
    case "null":
      requireStartable(withMembers(genesis, membersSwitch), modules);
      return {
        application: createNullApplication({ chainId }),
        isFailedContent: () => false,
        account: () => ({ ok: false, reason: "notSupported" }),
        noteFinal: () => undefined,
        marketsPlan: undefined,
        markets: undefined,
        listen: () => undefined,
        tableSizes: undefined,
      };
    default:
      throw new CommandFailure("usage", `genesis names the application "${genesis.application}"; this release runs "ledger" and "null"`);
  }
}

/** Throws CommandFailure "usage" for a genesis that the application which it names refuses. */
export function requireStartable(genesis: Genesis, modules: readonly ModuleState[]): void {
  requireValidMembers(genesis);
  if (genesis.origin !== undefined && genesis.balances.length > 0) {
    throw new CommandFailure("usage", 'genesis: all money comes with the state of "origin"; leave "balances" empty');
  }
  if (genesis.application !== "ledger") {
    if (genesis.parameters.builderBondMin === 0n) return;
    throw new CommandFailure(
      "usage",
      'genesis: builders need the application "ledger"; set parameters.builderBondMin to "0" for another one',
    );
  }
  const flaw = findGenesisError(genesis, modules);
  if (flaw !== undefined)
    throw new CommandFailure("usage", `genesis: the ledger cannot start from it (${flaw}): ${genesisAdviceOf(flaw, modules)}`);
}

/** E13: what a validator set that can change does not go with. */
function requireValidMembers({ members, application, validators }: Genesis): void {
  if (members === undefined) return;
  const refuse = (why: string): never => {
    throw new CommandFailure("usage", `genesis: the validator set can change ("members"), and ${why}`);
  };
  if (application !== "ledger") refuse('members are kept by the application "ledger"; set "application" to it, or remove "members"');
  if (validators.some(({ weight }) => weight !== 1)) refuse("members decide with one vote each; give all validators the weight 1");
}

/** Names of the ledger's codes for sealed transactions without content: FAILED, each with its reason. */
const FAILED_CONTENT: ReadonlySet<string> = new Set<TransactionCodeName>([
  "badSeed",
  "badBody",
  "contentMalformed",
  "gasLimitExceeded",
  "returned",
]);

/** Throws CommandFailure "usage" for a switch that this chain cannot make. */
function requireSwitchable({ genesis, marketsSwitch, membersSwitch }: ApplicationChain, modules: readonly ModuleState[]): void {
  if (membersSwitch !== undefined) requireStartable(withMembers(genesis, membersSwitch), modules);
  if (marketsSwitch === undefined) return;
  if (genesis.markets !== undefined) {
    throw new CommandFailure("usage", 'configuration: this chain has had markets since its genesis; remove "markets"');
  }
  requireStartable({ ...genesis, markets: marketsSwitch.parameters }, modules);
}

function ledgerApplication(chain: ApplicationChain, parts: Pick<LedgerOptions, "modules" | "hasher" | "suites">): NodeApplication {
  const { genesis, chainId, marketsSwitch } = chain;
  requireStartable(genesis, parts.modules);
  requireSwitchable(chain, parts.modules);
  const switches = { markets: marketsSwitch, members: chain.membersSwitch };
  const ledger = startLedger(chain.stateFile, { ...parts, genesis, chainId, switches, indexSeed: randomBytes(32) });
  const certified = createCertifiedAccounts(() => ledger.freezeAccounts());
  const showCertified = createCertifiedText();
  const { application, listen } = observed(ledger);
  return {
    application,
    listen,
    tableSizes: ledger.tableSizes,
    marketsPlan: marketsPlanOf(genesis, marketsSwitch),
    get markets() {
      const { latest } = certified;
      const frozen = latest && frozenMarketsOf(latest.accounts);
      const reader = marketsOf(ledger);
      return reader && { reader, certified: latest && frozen && { ...showCertified(latest), frozen } };
    },
    isFailedContent: (code) => FAILED_CONTENT.has(ledger.describeCode(code)),
    account({ account, asset, waitingNonces = [] }) {
      const owner = account as AccountId;
      const asked = { account: owner, asset };
      const { record, nonces } = ledger.readAccount(asked);
      const builder = builderJson(ledger.query("builder", owner));
      const proven = provenJson(certified.latest, asked, showCertified) ?? {
        root: ledger.root,
        height: ledger.height,
        proof: toHex(ledger.queryAccount(asked).proof),
        ...UNCERTIFIED,
      };
      return {
        ok: true,
        account: {
          ...asked,
          ...jsonOf({ record, nonces: withWaiting(nonces, waitingNonces) }),
          builder,
          executedHeight: ledger.height,
          ...proven,
        },
      };
    },
    noteFinal: certified.noteFinal,
  };
}

function startLedger(stateFile: string, options: LedgerOptions): Ledger {
  try {
    return createLedger({ ...options, readInheritance: () => readStateFile(stateFile) });
  } catch (error) {
    throw error instanceof WrongInheritance ? stateFailure(stateFile, error) : error;
  }
}

/** The same ledger, which tells what it does. */
function observed(ledger: Ledger): { readonly application: Application; listen(listener: ExecutionListener): void } {
  const listeners: ExecutionListener[] = [];
  const reported: Pick<Application, "execute" | "snapshot"> = {
    execute(block) {
      for (const listener of listeners) listener.beforeBlock(block.height, ledger.historyEdge);
      const result = ledger.execute(block);
      for (const listener of listeners) listener.onExecuted(block, result, marketsOf(ledger));
      return result;
    },
    snapshot() {
      for (const listener of listeners) listener.beforeSnapshot();
      return ledger.snapshot();
    },
  };
  return { application: Object.assign(Object.create(ledger) as Ledger, reported), listen: (listener) => void listeners.push(listener) };
}

function withWaiting(nonces: LedgerAccount["nonces"], waiting: readonly number[]): LedgerAccount["nonces"] {
  if (nonces === undefined) return undefined;
  const { base, used } = nonces;
  const taken = new Set([...used, ...waiting.filter((nonce) => nonce >= base)]);
  return { base, used: [...taken].sort((left, right) => left - right) };
}

const UNCERTIFIED = { header: null, certificate: null } as const;

type CertifiedText = Readonly<Record<"header" | "certificate", string>>;

/** Encoded once for all who ask between two blocks. */
function createCertifiedText(): (state: CertifiedState) => CertifiedText {
  let known: (CertifiedText & { readonly state: CertifiedState }) | undefined;
  return (state) => {
    const { header, certificate } = state;
    if (known?.state !== state)
      known = { state, header: toHex(blockHeaderCodec.encode(header)), certificate: toHex(certificateCodec.encode(certificate)) };
    return known;
  };
}

/** The proof at the newest height that a certified header names; undefined before there is one. */
function provenJson(
  state: CertifiedState | undefined,
  query: { readonly account: AccountId; readonly asset: number },
  showCertified: (state: CertifiedState) => CertifiedText,
) {
  if (state === undefined) return undefined;
  const { accounts } = state;
  const { header, certificate } = showCertified(state);
  return { root: accounts.root, height: accounts.height, proof: toHex(accounts.prove(query).proof), header, certificate };
}

/** What the account is as a builder; it has no proof. Null: it is none. */
function builderJson(record: Builder | undefined): Record<string, unknown> | null {
  if (record === undefined) return null;
  const { bond, feeRecipient, endpoint, unbondingHeight, boxedUntil } = record;
  return jsonOf({ bond, feeRecipient, endpoint, unbondingHeight, boxedUntil });
}

/** The native hasher where it loads; the portable one gives the same roots more slowly. */
async function loadPairHasher(log: Pick<Logger, "warn">): Promise<PairHasher> {
  try {
    return (await import("../../ledger/tables/pair_hasher_native.ts")).nativePairHasher;
  } catch (error) {
    log.warn({ reason: messageOf(error) }, "native hashing (hashtree) does not load; the portable hasher is used");
    return wasmPairHasher;
  }
}

/** Bytes as hex, amounts as decimal strings, absence as null, at any depth. */
function jsonOf(value: object): Record<string, unknown> {
  const json: Record<string, unknown> = { ...value };
  for (const name in json) json[name] = jsonValue(json[name]);
  return json;
}

function jsonValue(value: unknown): unknown {
  if (value === undefined) return null;
  if (typeof value === "bigint") return value.toString();
  if (value instanceof Uint8Array) return toHex(value);
  if (Array.isArray(value)) return value.map(jsonValue);
  return typeof value === "object" && value !== null ? jsonOf(value) : value;
}

function marketsPlanOf({ markets }: Genesis, marketsSwitch: MarketsSwitch | undefined): MarketsPlan | undefined {
  const parameters = markets ?? marketsSwitch?.parameters;
  return parameters && { fromHeight: marketsSwitch?.fromHeight ?? 0, parametersHash: hashMarketParameters(parameters) };
}
