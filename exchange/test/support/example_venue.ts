/** The real ledger on the genesis of `sealstone init --venue`, for tests of what the manual promises. Signatures are not verified. */

import { verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { withRevision } from "../../../crypto/planned_revision.ts";
import { createLedger } from "../../../ledger/ledger.ts";
import { nativePairHasher } from "../../../ledger/tables/pair_hasher_native.ts";
import { MODULES } from "../../../modules/index.ts";
import { withLatestVersions } from "../../../node/config/template_modules.ts";
import { loadStates } from "../../../node/modules/entry.ts";
import { encodeMarketOperation } from "../../../types/markets/market_operation.ts";
import { localErrorsOf } from "../../../types/modules/result_codes.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { buildTransaction } from "../../../types/transactions/transaction.ts";
import { slotsOf, VALIDATOR_KEY } from "../../modules/margin/sim/fixture.ts";
import { oracles } from "../../modules/oracles/api.ts";
import { encodePrices } from "../../modules/oracles/wire/feeds.ts";
import { exampleVenue } from "../../venue_file/example.ts";
import { venueGenesisOf } from "../../venue_file/genesis.ts";
import { idOf, venueOf } from "../venue_file/support.ts";

export { idOf, slotsOf };
export const DOLLAR = 1_000_000n;
export const DAY_MS = 86_400_000;

const START_MS = 1_800_000_000_000;
const VALIDATOR = {
  blsPublicKey: new Uint8Array(48).fill(1),
  blsPossession: new Uint8Array(96),
  ed25519PublicKey: VALIDATOR_KEY,
  sealingPublicKey: new Uint8Array(32),
  weight: 1,
};

/** Each of `people` has 10,000,000 USD and 1,000 ETH. `modules` are added to the file's, and `edit` changes its text. `bls` is for
 *  modules that verify certificates. */
export async function openExampleVenue({ people, modules = [], edit = (text) => text, revision = LATEST_REVISION, bls = {} }) {
  const accounts = people.map((name) => `  ${name}: { balances: [10000000 USD, 1000 ETH] }\n`).join("");
  const text = (await exampleVenue("venue", MODULES))
    .replace("\naccounts:\n", `$&${accounts}`)
    .replace("\nmodules:\n", `$&${modules.map((name) => `  ${name}: {}\n`).join("")}`);
  const chain = withLatestVersions(venueGenesisOf(await venueOf(edit(text), { revision, isTestnet: true }), []), MODULES, revision);
  const identity = { name: "venue", application: "ledger", timeMs: START_MS, epoch: 0, validators: [VALIDATOR] };
  const genesis = withRevision({ ...chain, ...identity }, revision);
  const isUsed = ({ api }) => api.legacy !== undefined || genesis.plan.modules.some(({ id }) => id === api.id);
  const options = { modules: await loadStates(MODULES.filter(isUsed)), hasher: nativePairHasher, backends: { bls, verifyEd25519 } };
  return new ExampleVenue(genesis, createLedger({ ...options, genesis, chainId: chainIdOf(genesis) }));
}

const operationsOf = ([, ...operations]) => operations.flatMap((each) => ("type" in each ? encodeMarketOperation(each) : each));

/** A transaction is written as its sender's name and its operations. An operation is a slot, several, or one of the markets. */
class ExampleVenue {
  timeMs = START_MS;
  /** What the reporters send, in cents by feed. */
  prices = { 1: 6_000_000 };
  /** The key that signs for a name after `rekey`. */
  readonly changedKeys = new Map<string, string>();
  readonly #nonces = new Map<string, number>();
  readonly genesis;
  readonly ledger;
  readonly usd: number;
  readonly eth: number;

  constructor(genesis, ledger) {
    this.genesis = genesis;
    this.ledger = ledger;
    this.usd = genesis.parameters.feeAsset;
    this.eth = this.usd + 1;
  }

  nextNonce(name: string): number {
    return this.#nonces.get(name) ?? 0;
  }

  /** Returns the next block without executing it. Its time and nonces count as used. */
  block(transactions, afterMs = 1) {
    this.timeMs += afterMs;
    const parsed = transactions.map((each) => this.#parse(each[0], operationsOf(each)));
    return { height: this.ledger.height + 1, timeMs: this.timeMs, rules: this.genesis.parameters.rules, transactions: parsed, opened: [] };
  }

  /** Executes one block. Returns "ok" or the first error of each transaction. */
  run(transactions = [], afterMs = 1): string[] {
    const { ledger } = this;
    const slots = transactions.map(operationsOf);
    const result = ledger.execute(this.block(transactions, afterMs));
    for (const { handler, message } of result.moduleFailures ?? []) throw new Error(`${handler} has failed: ${message}`);
    const apis = ledger.modules.active.map(({ api }) => api);
    return result.receipts.map(({ code, operationCodes }, index) => {
      const failed = operationCodes.findIndex((each) => each !== 0);
      return localErrorsOf(slots[index], [...operationCodes], apis)[failed]?.name ?? ledger.describeCode(operationCodes[failed] ?? code);
    });
  }

  send(...transaction): string {
    return this.run([transaction])[0];
  }

  must(...transaction): void {
    const code = this.send(...transaction);
    if (code !== "ok") throw new Error(`${transaction[0]} gets ${code}`);
  }

  /** A block with the reports of `prices`, and then the first block of the next second. */
  second(): void {
    const prices = encodePrices(Object.entries(this.prices).map(([feed, price]) => ({ feed: Number(feed), price })));
    this.run([1, 2, 3].map((number) => [`reporter-${number}`, slotsOf(oracles, "report", { timeMs: this.timeMs + 1, prices })]));
    this.run([], 1_000 - (this.timeMs % 1_000));
  }

  query(module: string, name: string, input = {}) {
    const result = this.ledger.modules.active.find(({ api }) => api.name === module).query(name, input);
    if (!result.ok) throw new Error(`${name} has failed: ${result.message}`);
    return result.output;
  }

  /** Undefined if the account is not open. */
  available(name: string, asset = this.usd): bigint | undefined {
    return this.ledger.query("account", { account: idOf(name), asset }).record?.available;
  }

  #parse(name: string, operations) {
    const nonce = this.nextNonce(name);
    this.#nonces.set(name, nonce + 1);
    const sender = this.changedKeys.get(name) ?? idOf(name);
    const payload = { chainId: this.ledger.chainId, sender, nonce, expiryHeight: 2 ** 40, feeMax: 2n * DOLLAR, operations };
    return this.ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) })).transaction;
  }
}
