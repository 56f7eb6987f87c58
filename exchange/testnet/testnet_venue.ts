/** VF5: a venue file on a testnet. The chain is the file's, and only gains balances for the testnet's own accounts. */

import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { createClient } from "../../client/modules/client.ts";
import { CommandFailure } from "../../command/failure.ts";
import { createEd25519Signer, ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import { FIRST_NONCE, type FundedAccount } from "../../testnet/load/transactions.ts";
import type { RunningChain, TestnetModule, TestnetVenue } from "../../testnet/modules/module_testnet.ts";
import { createDevSeeds } from "../../testnet/network/dev_chain.ts";
import { FEE_ASSET } from "../../testnet/network/parameters.ts";
import { runningMs } from "../../testnet/processes/running_time.ts";
import { toHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import { ACCOUNT_NAMES_FILE, accountNamesText } from "../venue_file/account_names.ts";
import { requireRevision, venueGenesisOf } from "../venue_file/genesis.ts";
import { readVenue } from "../venue_file/read.ts";
import type { Venue, VenueAsset, VenueModuleEntry } from "../venue_file/venue.ts";
import { type VenueContext, type VenueHooks, type VenueWorkload, walkFrom } from "./workload.ts";

type Part = { readonly traffic: VenueWorkload } & Readonly<Record<"maker" | "taker", FundedAccount>>;

/** Whole units of each asset, as powers of ten, and the most smallest units with which the supply stays below 2^128. */
const FUNDS = { user: { digits: 9, digitsMax: 33 }, trader: { digits: 18, digitsMax: 36 } } as const;
const START_MS_MAX = 60_000;
const POLL_MS = 200;

/** TN20: public, and the same on every start. An account whose id the file gives is replaced too, so that a user can sign for it. */
function accountOf(name: string): FundedAccount {
  const seed = createDevSeeds(`venue account ${name}`)();
  return { seed, account: toHex<AccountId>(ed25519PublicKeyOf(seed)), firstNonce: FIRST_NONCE };
}

/** Throws CommandFailure. */
export async function readTestnetVenue(file: string, listed: readonly TestnetModule[], revision?: number): Promise<TestnetVenue> {
  const modules = listed as readonly (TestnetModule & VenueModuleEntry & VenueHooks)[];
  const venue = await readVenue(file, { modules, revision, isTestnet: true, accountOf: (name) => accountOf(name).account });
  requireRevision(venue, revision);
  const { feeAsset } = venue.parameters;
  const parts: Part[] = [];
  for (const { name } of venue.modules.map(({ api }) => api)) {
    const loaded = await modules.findLast((module) => module.name === name)?.venue?.();
    // No name in the file has a space.
    if (loaded !== undefined) parts.push({ traffic: loaded.traffic, maker: accountOf(`${name} maker`), taker: accountOf(`${name} taker`) });
  }
  const issuerOf = ({ issuer }: VenueAsset) => venue.accounts.filter(({ id }) => id === issuer);
  const [feeIssuer] = venue.assets.filter(({ asset }) => asset === feeAsset).flatMap(issuerOf);
  // TN42: if a module issues the fee asset, the file gives its accounts nothing for their fees.
  const unfunded = feeIssuer === undefined ? venue.accounts.map(({ name }) => accountOf(name)) : [];
  const running = new Set<Promise<unknown>>();
  const errors: unknown[] = [];
  const own = (work: Promise<unknown>): void => void running.add(work.catch((error: unknown) => errors.push(error)));
  return {
    validators: venue.validators,
    plans: modules.flatMap(({ name, venueNeeds }) =>
      venueNeeds !== undefined && venue.modules.some(({ api }) => api.name === name) ? [{ ...venueNeeds, name }] : [],
    ),
    issuer: accountOf((feeIssuer ?? venue.assets.flatMap(issuerOf)[0])?.name ?? ""),
    genesisOf(plain, { devAccounts, accounts }) {
      const chain = venueGenesisOf(
        venue,
        plain.validators.map(({ ed25519PublicKey }) => ed25519PublicKey as AccountId),
      );
      const traders = parts.flatMap(({ maker, taker }) => [maker, taker]);
      const funds = chain.assets.flatMap(({ asset, decimals }) => {
        const fund = (owners: readonly FundedAccount[], { digits, digitsMax }: (typeof FUNDS)[keyof typeof FUNDS]) =>
          owners.map(({ account }) => ({ account, asset, amount: 10n ** BigInt(Math.min(decimals + digits, digitsMax)) }));
        // The load pays fees, and transfers the first asset.
        const senders = asset === feeAsset || asset === FEE_ASSET ? accounts : [];
        return [...fund([...devAccounts, ...senders, ...(asset === feeAsset ? unfunded : [])], FUNDS.user), ...fund(traders, FUNDS.trader)];
      });
      const { application, timeMs, epoch, validators } = plain;
      const { deltaMsMin, deltaMsMax, keygenWindowMs } = plain.parameters;
      const parameters = { ...chain.parameters, deltaMsMin, deltaMsMax, keygenWindowMs };
      return { ...chain, name: venue.name, application, timeMs, epoch, validators, parameters, balances: [...chain.balances, ...funds] };
    },
    async writeFiles(directory) {
      await writeFile(join(directory, ACCOUNT_NAMES_FILE), accountNamesText(venue));
      for (const { name, seedFile } of venue.accounts) {
        await mkdir(dirname(join(directory, seedFile)), { recursive: true });
        await writeFile(join(directory, seedFile), `${toHex(accountOf(name).seed)}\n`, { mode: 0o600 });
      }
    },
    start: (chain, signal) => startWorkload(venue, parts, { ...chain, signal, own }),
    async ended() {
      await Promise.all(running);
      if (errors.length > 0) throw errors.splice(0)[0];
    },
  };
}

async function startWorkload(
  venue: Venue,
  parts: readonly Part[],
  { targets, say, signal, own }: Pick<RunningChain, "targets" | "say"> & Pick<VenueContext, "signal" | "own">,
): Promise<void> {
  const given = parts.flatMap(({ traffic }) => traffic.mockPrices?.(venue) ?? []);
  const prices = new Map(given.flatMap(([symbol, price]) => (price === undefined ? [] : [[symbol, walkFrom(Number(price))] as const])));
  let clients = 0;
  function clientFor({ account: id, seed }: FundedAccount) {
    const urls = targets().map(({ rpc }) => rpc);
    const first = clients++ % urls.length;
    return createClient({ url: [...urls.slice(first), ...urls.slice(0, first)], account: { id, sign: createEd25519Signer(seed) } });
  }
  const shared: Omit<VenueContext, "maker" | "taker" | "signal"> = {
    own,
    clientOf: (name) => clientFor(accountOf(name)),
    priceOf(symbol, fallback) {
      const price = prices.get(symbol) ?? walkFrom(fallback);
      prices.set(symbol, price);
      return price;
    },
    async until(what, isReached) {
      say(`waiting for ${what}`);
      for (const untilMs = runningMs() + START_MS_MAX; !(await isReached()); await wait(POLL_MS, undefined, { signal }))
        if (runningMs() > untilMs) throw new CommandFailure("liveness", `waited ${START_MS_MAX / 1_000} s for ${what}`);
    },
  };
  // Each gets a signal of its own, because runtimes warn about many listeners on one.
  for (const { traffic, maker, taker } of parts)
    await traffic.start(venue, { ...shared, signal: AbortSignal.any([signal]), maker: clientFor(maker), taker: clientFor(taker) });
}
