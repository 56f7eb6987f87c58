/** Assembles a builder's parts: the block builder, the agent that drives it, and its RPC view. The builder's key signs only bids,
 *  handshakes, and what a user's file asks for. */

import { randomBytes } from "node:crypto";
import { BUILDER_LIMITS, createBuilder } from "../../engine/builder/builder.ts";
import type { BlockBuilder } from "../../engine/builder/interface.ts";
import { STRATEGIES } from "../../engine/builder/strategies.ts";
import type { Replica } from "../../engine/replica/interface.ts";
import type { Network } from "../../p2p/interface.ts";
import { createRateLimiter } from "../../p2p/rate_limiter.ts";
import type { Application, ParsedTransaction, Refusal } from "../../types/application.ts";
import type { ApplicationView } from "../../types/application_view.ts";
import type { Genesis } from "../../types/genesis.ts";
import { type AccountId, Height } from "../../types/ids.ts";
import type { TransactionCodeName } from "../../types/transactions/result_codes.ts";
import type { BuilderConfig } from "../config/builder_config.ts";
import { createClock, systemClockSource } from "../driver/clock.ts";
import { type BundleIngress, createBundleIngress } from "../ingress/bundle_ingress.ts";
import { BUILDER_AGENT_LIMITS } from "../limits.ts";
import type { NodeApplication } from "../machine/application.ts";
import type { Logger } from "../operator/logger.ts";
import { type BuilderAgent, createBuilderAgent } from "./agent.ts";
import { createFailureLog } from "./failure_log.ts";
import { chainReaderOf, openBuilderFile } from "./file_thread.ts";
import type { BuilderAccess, BuilderCore } from "./interface.ts";
import { standingOf } from "./standing.ts";

export interface BuilderParts {
  readonly agent: BuilderAgent;
  readonly core: BuilderCore;
  stop(): void;
}

export function createBuilderParts(options: {
  readonly genesis: Genesis;
  readonly application: Pick<NodeApplication, "application" | "ledger">;
  readonly config: BuilderConfig;
  readonly access: BuilderAccess;
  readonly log: Pick<Logger, "warn">;
}): BuilderParts {
  const { genesis, config, access } = options;
  const { application, ledger } = options.application;
  const { account, domain, suite, sign, replica, network, verify } = access;
  const elapsedMs = (): number => performance.now();
  const now = createClock(systemClockSource);
  const { feeAsset: asset } = genesis.parameters;
  const file = config.file === undefined ? undefined : openBuilderFile(config.file, { waitsForReload: false });
  const user = file && {
    file,
    feeAsset: asset,
    chain: () => chainReaderOf(application, ledger),
    onFailure: createFailureLog(options.log, elapsedMs),
  };
  const builder = createBuilder({ account, domain, suite, sign, user, strategy: STRATEGIES[config.strategy], limits: BUILDER_LIMITS });
  const agent = createBuilderAgent({
    account,
    builder,
    replica: {
      // EL4: the ledger may have executed this height before the replica knows.
      materialFor: (bidder, block) => (block.height > application.height ? replica.materialFor(bidder, block) : undefined),
      opportunityAfter: (proposal, current) => replica.opportunityAfter(proposal, current),
      get sealingKey() {
        return replica.sealingKey;
      },
    },
    simulate: (simulation) => application.query("dryRun", simulation),
    send: (leader, offered) => network.send(leader, { type: "bid", ...offered }),
    acceptsBids: (leader) => network.peers.some(({ validator, isLinked }) => validator === leader && isLinked),
    now: () => now().wallMs,
    elapsedMs,
    randomBytes: (length) => new Uint8Array(randomBytes(length)),
    rebidMs: BUILDER_AGENT_LIMITS.rebidMs,
    bytesPerSecond: BUILDER_AGENT_LIMITS.bidBytesPerSecond,
  });
  const ingress = startIngress({ replica, application, verify, builder, onTaken: agent.onArrival });
  const isOpen = (owner: AccountId): boolean => ledger?.query("account", { account: owner, asset }).record !== undefined;
  const core: BuilderCore = {
    account,
    get registered() {
      return registeredOf(application, account);
    },
    get standing() {
      const { height } = application;
      const { isCatchingUp } = replica.status;
      const bondMin = application.query("bidderBondMin");
      return standingOf({ record: application.query("bidder", account), height, bondMin, isCatchingUp, ...linksOf(network), isOpen });
    },
    get status() {
      return builder.status;
    },
    get lastBid() {
      return agent.lastBid;
    },
    get links() {
      return linksOf(network).links;
    },
    submitBundle: (request) => ingress.submit(request),
    bundle: (id) => builder.statusOf(id),
  };
  function stop(): void {
    agent.stop();
    file?.close();
  }
  return { agent, core, stop };
}

function startIngress(parts: {
  readonly replica: Pick<Replica, "parse" | "status">;
  readonly application: Application;
  readonly verify: BuilderAccess["verify"];
  readonly builder: BlockBuilder;
  readonly onTaken: () => void;
}): BundleIngress {
  const { replica, application, verify, builder, onTaken } = parts;
  const elapsedMs = (): number => performance.now();
  const { bundlesPerSecond, bundlesCheckingMax } = BUILDER_AGENT_LIMITS;
  return createBundleIngress({
    parse: (bytes) => replica.parse(bytes),
    lastingRefusal: (transaction) => lastingRefusal(application, transaction),
    rules: () => replica.status.rules,
    workers: {
      verify(checks, done) {
        verify(checks).then(done, () => done(undefined));
        return true;
      },
    },
    builder,
    onTaken,
    limiter: createRateLimiter({ perSecond: bundlesPerSecond, burst: bundlesPerSecond, nowMs: elapsedMs() }),
    elapsedMs,
    checkingMax: bundlesCheckingMax,
  });
}

/** Counts the validators that accept our bids now, and all connected peers. */
function linksOf({ peers }: Pick<Network, "peers">): { readonly links: number; readonly peers: number } {
  return { links: peers.filter(({ validator, isLinked }) => validator !== undefined && isLinked).length, peers: peers.length };
}

/** Finds errors that can never go away, such as a used nonce. Funds are not checked, since earlier transactions may still provide them. */
export function lastingRefusal(application: Pick<Application, "check">, transaction: ParsedTransaction): Refusal | undefined {
  const checked = application.check(transaction, 0n, "ordered");
  return !checked.ok && LASTING.has(checked.refusal.code) ? checked.refusal : undefined;
}

const LASTING: ReadonlySet<string> = new Set<TransactionCodeName>(["wrongChain", "feeTooLow", "nonceTooOld", "nonceReplayed"]);

function registeredOf(application: Application, account: AccountId): BuilderCore["registered"] {
  const record = application.query("bidder", account);
  if (record === undefined) return undefined;
  const { bond, feeRecipient, endpoint } = record;
  return { bond, feeRecipient, endpoint, isActive: record.isActiveAt(Height.next(application.height)) };
}

/** Decides whether an account may keep a builder link with us: it may while it has a bond, even if it cannot build the next block. A
 *  suspended or unbonding builder keeps its link until the bond is gone. */
export function createBuilderCheck(application: Pick<ApplicationView, "query">): (account: AccountId) => boolean {
  return (account) => (application.query("bidder", account)?.bond ?? -1n) >= application.query("bidderBondMin");
}
