/** The wallets of a testnet's workload, which use the SDK as a user's program does, and HO24 the audit that knows all their secrets. */

import type { Client, ClientExtension } from "../../../../../client/modules/client.ts";
import { ClientError } from "../../../../../client/modules/errors.ts";
import { CommandFailure } from "../../../../../command/failure.ts";
import { loadBlsBackend } from "../../../../../node/machine/bls_backend.ts";
import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import type { ModuleContext, ModuleReport } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, quantileOf, readValue, type Senders } from "../../../../../testnet/modules/senders.ts";
import { operatorOf } from "../../../../../testnet/network/network_files.ts";
import { moduleAccountOf } from "../../../../../types/modules/table_layout.ts";
import { entriesOf } from "../../../margin/sim/testnet/conserved.ts";
import { oracles } from "../../../oracles/api.ts";
import { runReporters } from "../../../oracles/sim/testnet/run.ts";
import { encodeReporters, JUMP_PPM_DEFAULT } from "../../../oracles/wire/feeds.ts";
import { hidden as api } from "../../api.ts";
import { HiddenContext } from "../../client/context.ts";
import { type HiddenClient, hidden } from "../../client/index.ts";
import type { StoredPool } from "../../client/views.ts";
import { equityAt, leastEquity } from "../../client/wallet.ts";
import type { ListedPool } from "../../wire/pool_list.ts";

/** `secrets` reads the wallet in scaled base units and lots. */
export type User = Client & { readonly hidden: HiddenClient; readonly secrets: HiddenContext };

export interface WalletWorkload {
  readonly context: ModuleContext;
  readonly senders: Senders;
  readonly venue: User;
  /** How the workload sends: it waits for no proof of a result, and ends with the run. */
  readonly how: { readonly prove: false; readonly signal: AbortSignal; readonly onSigned: () => void };
  userOf(account: FundedAccount): User;
  executed(): number;
  /** Returns undefined if the call fails. */
  attempt<Value>(call: Promise<Value>): Promise<Value | undefined>;
  /** The failed calls so far, for the summary's text. */
  failures(): readonly string[];
  /** For the start. Throws CommandFailure "liveness" if `read` stays undefined. */
  until<Value>(what: string, read: () => Promise<Value | undefined>): Promise<Value>;
}

export interface Part {
  begin(): void;
  conclude(): Promise<ModuleReport>;
}

export type Delays = Readonly<Record<"p50" | "max", number | null>>;

const WAIT_MS_MAX = 60_000;
const POLL_MS = 100;
const secrets: ClientExtension<"secrets", HiddenContext> = {
  name: "secrets",
  extend: (client, session) => new HiddenContext(client, session),
};

export const delaysOf = (values: readonly number[]): Delays => ({ p50: quantileOf(values, 0.5), max: quantileOf(values, 1) });

export async function createWorkload(context: ModuleContext): Promise<WalletWorkload> {
  const senders = createSenders(context, (await loadBlsBackend()).suite);
  const userOf = (account: FundedAccount): User => senders.clientOf(account).use(hidden).use(secrets);
  const failures = new Map<string, number>();
  let signed = 0;
  return {
    context,
    senders,
    venue: userOf(operatorOf(context.files)),
    how: { prove: false, signal: senders.signal, onSigned: () => void signed++ },
    userOf,
    executed: () => senders.executed + signed,
    attempt: (call) =>
      call.catch((error: unknown) => {
        if (senders.signal.aborted) return undefined;
        if (!(error instanceof ClientError)) throw error;
        failures.set(error.reason, (failures.get(error.reason) ?? 0) + 1);
        return undefined;
      }),
    failures: () => [...failures].map(([reason, count]) => `${count} calls failed (${reason})`),
    async until(what, read) {
      for (const untilMs = context.nowMs() + WAIT_MS_MAX; context.nowMs() < untilMs; await context.pause(POLL_MS)) {
        const value = await read();
        if (value !== undefined) return value;
      }
      throw new CommandFailure("liveness", `not within ${WAIT_MS_MAX / 1_000} s: ${what}`);
    },
  };
}

/** Has these accounts report `price`. Returns the feed's number once it has a valid index. */
export async function openFeed(
  { senders, venue, until }: WalletWorkload,
  accounts: readonly FundedAccount[],
  { symbol, decimals, price }: { readonly symbol: string; readonly decimals: number; readonly price: () => number },
): Promise<number> {
  const module = venue.use(oracles).oracles;
  const reporters = encodeReporters(accounts.map(({ account }) => account));
  await senders.require(venue, [module.operations.setFeed({ symbol, decimals, jumpPpm: JUMP_PPM_DEFAULT, reporters })]);
  const readFeed = async () => readValue(await module.feeds({}))?.feeds.find((each) => each.symbol === symbol);
  const { feed } = await until("the feed opens", readFeed);
  senders.own(runReporters(senders, accounts.map(senders.clientOf), { feeds: [{ feed, symbol, decimals, price }], lying: 0 }));
  await until("the feed has a valid index", async () => (await readFeed())?.status === "valid" || undefined);
  return feed;
}

/** Returns the market's live pool, which a resumed network has already. It waits until all `users` see the pool, since their
 *  validators may be behind the venue's. */
export async function openPool(
  { senders, venue, until }: WalletWorkload,
  { feed, ...terms }: ListedPool,
  users: readonly User[],
): Promise<number> {
  const { module } = venue.hidden;
  const isWanted = ({ market, isLive, kind, hasIndex }: StoredPool): boolean =>
    market === terms.market && isLive && (kind === "margin" || hasIndex === (feed !== undefined));
  const find = async (user = venue) => (await user.secrets.pools()).findLast(isWanted)?.pool;
  const opening = feed === undefined ? module.operations.openPool(terms) : module.operations.openMidpoint({ ...terms, feed });
  await until("the validators make their sealing key", async () => (readValue(await module.status({}))?.sharing ?? 0) || undefined);
  if ((await find()) === undefined) await senders.require(venue, [opening]);
  for (const user of users) await until("the pool opens", () => find(user));
  return until("the pool opens", find);
}

/** Says what does not hold of the pool, whose accounts must all be those of `users`. */
export async function audit({ venue }: WalletWorkload, pool: number, users: readonly User[]): Promise<string | undefined> {
  const states = await Promise.all(users.map((user) => user.secrets.readOwn(pool)));
  const { stored } = await venue.secrets.read(pool);
  // HO37: the pool still has what it charged its debtors.
  const claims = ((await venue.secrets.version()) > 1 && readValue(await venue.hidden.module.detailsOf({ pool }))?.claims) || [];
  const claimedOf = (owner: string): bigint => claims.reduce((sum, { debtor, grains }) => sum + (debtor === owner ? grains : 0n), 0n);
  for (const asset of ["size", "cash"] as const) {
    const sum = states.reduce(
      (total, { wallet }) => total + wallet.held[asset].amount + (asset === "cash" ? claimedOf(wallet.owner) : 0n),
      0n,
    );
    if (sum !== BigInt(stored[`${asset}Held`])) return `the accounts have ${sum} of ${asset}, and the pool ${stored[`${asset}Held`]}`;
  }
  for (const { wallet, member } of states) {
    const least = member?.band ? leastEquity(wallet.held, member.band) : equityAt(wallet.held, stored.value) + claimedOf(wallet.owner);
    if (least < 0n || (stored.kind === "auction" && wallet.held.size.amount < 0n)) return `the account ${wallet.owner} is not solvent`;
    // HO34: v may pass the edge at which an opened position gains.
    const [band, lots] = [member?.band, member?.lots ?? 0];
    if (band && ((lots >= 0 && stored.value < band.low) || (lots <= 0 && stored.value > band.high)))
      return "the pool's value has left a band";
  }
  const pools = (await entriesOf(venue.hidden.module.pools)).map(({ value }) => value);
  for (const asset of new Set([stored.sizeAsset, stored.cashAsset])) {
    const owed = pools.flatMap((each) =>
      (["size", "cash"] as const).map((name) =>
        each[`${name}Asset`] === asset ? BigInt(each[`${name}Held`] + each[`${name}Due`]) * 10n ** BigInt(each[`${name}Digits`]) : 0n,
      ),
    );
    const [total, { units }] = [
      owed.reduce((sum, each) => sum + each, 0n),
      await venue.balance({ account: moduleAccountOf(api.id), asset }),
    ];
    if (units !== total) return `the module has ${units} of asset ${asset}, and its pools ${total}`;
  }
  return undefined;
}
