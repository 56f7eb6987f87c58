/** A seeded run of customers, witnesses and failures on both chains. CU14 and the model are checked after every step. In the end the
 *  failures stop, and every deposit must be applied and every withdrawal paid. */

import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { evict } from "../../../../modules/rent/sim/slots.ts";
import { assert } from "../../../../types/assert.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { FEE_ACCOUNT } from "../../../../types/transactions/transaction.ts";
import { custody } from "../api.ts";
import type { LogEntry } from "../wire/log.ts";
import { addressBytesOf, NOBODY } from "../wire/terms.ts";
import { DOLLAR, FEE_ASSET, idOf, RENT } from "./chain.ts";
import { signatureOf } from "./contract.ts";
import { addressNamed, CLAWBACK, CustodyFixture, type FixtureOptions, SETTINGS, VENUE, witnessNamed } from "./fixture.ts";
import { reportOf } from "./witness.ts";

export const STEPS_OF_SEED = 200;

const QUOTED = { withdrawalFeeMax: 3n * DOLLAR };
/** A limit that a few forged payments exceed. */
const LIMIT = { withdrawalMax: 300n * DOLLAR };
/** A chain in an earlier version is raised at random steps of its second half. */
const STARTS: readonly FixtureOptions[] = [
  { version: 2, contractVersion: 1 },
  { version: 1 },
  { ...CLAWBACK, settings: QUOTED },
  { settings: { ...LIMIT, ...QUOTED } },
  { settings: LIMIT, contractVersion: 1 },
];
const CUSTOMERS = ["ann", "bob", "cat", "dan"].map(idOf);
const ODD_ACCOUNTS = [NOBODY, moduleAccountOf(custody.id), FEE_ACCOUNT, "f".repeat(64)];

/** Throws at the first violation. Returns the names of the module's events, and "diverged" if its log was ever false. */
export function runSeed(seed: number, steps = STEPS_OF_SEED): ReadonlySet<string> {
  const run = new Run(createStream(seed, "custody run"), STARTS[seed % STARTS.length] as FixtureOptions);
  const { fixture, stream } = run;
  const weights = { ...WEIGHTS, ...(fixture.version === custody.version && DEFICIT_WEIGHTS) };
  const drawn = Object.entries(weights).flatMap(([name, weight]) => new Array<keyof typeof weights>(weight).fill(name as never));
  const { seen } = fixture.chain;
  // No reorganisation reverts this one, so the venue can always pay for a plan.
  fixture.deposit(VENUE, 1_000n * DOLLAR);
  for (let step = 0; step < steps; step++) {
    const open = new Set(fixture.open.map(({ id }) => id));
    const name = stream.pick(drawn);
    run[name]();
    fixture.check();
    if ((name === "withdraw" || name === "takeOver") && fixture.open.some(({ id }) => !open.has(id))) fixture.check(0n);
    if (fixture.hasDiverged) seen.add("diverged");
    if (2 * step > steps && stream.chance(0.02)) run.raise();
  }
  run.settle();
  return seen;
}

const WEIGHTS = {
  deposit: 12,
  finalize: 6,
  report: 24,
  lie: 3,
  misleadQuorum: 1,
  reorganise: 2,
  withdraw: 10,
  sign: 8,
  relay: 8,
  send: 4,
  evict: 1,
  restart: 1,
  changeWitnesses: 1,
  repair: 5,
  cancel: 4,
  safeguard: 8,
  move: 1,
} as const;

const DEFICIT_WEIGHTS = { forge: 5, makeGood: 6, takeOver: 3 } as const;

class Run {
  readonly fixture: CustodyFixture;
  readonly stream: Stream;
  #witnessesMade = 4;

  constructor(stream: Stream, options: FixtureOptions) {
    this.fixture = new CustodyFixture(options);
    this.stream = stream;
  }

  deposit(): void {
    const { stream, fixture } = this;
    fixture.contract.tokenFee = stream.pick([0n, 0n, 30n]);
    const account = stream.chance(0.1) ? stream.pick(ODD_ACCOUNTS) : stream.pick(CUSTOMERS);
    fixture.contract.deposit(account, stream.chance(0.2) ? BigInt(stream.between(31, 2_000)) : BigInt(stream.between(5, 500)) * DOLLAR);
  }

  finalize(): void {
    this.fixture.contract.finalize();
  }

  /** Two witnesses in one block, whose providers and nodes may lag. One that was killed sends its transaction twice. */
  report(): void {
    const { stream, fixture } = this;
    const { chain, contract } = fixture;
    const sent = stream.shuffled(fixture.settings.witnesses).slice(0, 2);
    const transactions = sent.flatMap((witness) => {
      const seen = contract.log.slice(0, Math.max(0, contract.finalized - stream.pick([0, 0, 0, 1, 3])));
      const message = reportOf(chain.ledger, witness, seen, { first: SETTINGS, overlap: stream.pick([0, 0, 2]) });
      return message === undefined ? [] : [chain.sign(witness.account, message.slots, message.nonce)];
    });
    chain.execute(transactions);
    if (stream.chance(0.2)) for (const { code } of chain.execute(transactions).receipts) assert(code !== 0, "CU5: nothing is free twice");
  }

  /** The provider of one witness lies. */
  lie(): void {
    const { fixture } = this;
    const { count } = fixture.state;
    fixture.report(this.stream.pick(fixture.settings.witnesses), this.#falseLog());
    assert(fixture.state.count === count, "CU3: one liar credits nothing");
  }

  misleadQuorum(): void {
    const seen = this.#falseLog();
    for (const witness of this.fixture.settings.witnesses) this.fixture.report(witness, seen);
  }

  /** It may revert finalized blocks. Most deposits are then included again, in another order. */
  reorganise(): void {
    const { stream } = this;
    const { contract } = this.fixture;
    const floor = stream.chance(0.5) ? contract.finalized : Math.max(1, contract.finalized - 4);
    const reverted = contract.reorganise(stream.between(Math.max(floor, contract.firstCount), contract.log.length));
    contract.tokenFee = 0n;
    for (const { kind, subject, amount } of stream.shuffled(reverted))
      if (kind === "deposit" && stream.chance(0.7)) contract.deposit(subject, amount);
  }

  withdraw(): void {
    const { stream, fixture } = this;
    const account = stream.pick(CUSTOMERS);
    fixture.withdraw(account, ((fixture.chain.balanceOf(account) ?? 0n) * BigInt(stream.between(0, 11))) / 10n);
  }

  sign(): void {
    const { stream, fixture } = this;
    fixture.sign(fixture.settings.witnesses.filter(() => stream.chance(0.8)));
  }

  /** It also replays what was requested or paid already, and the token blocks an address for a while. */
  relay(): void {
    const { stream, fixture } = this;
    fixture.contract.blacklist.clear();
    if (stream.chance(0.3)) fixture.contract.blacklist.add(addressNamed(stream.pick(CUSTOMERS)));
    for (const record of fixture.open) if (stream.chance(0.8)) fixture.request(record);
    for (const id of [...fixture.contract.pending.keys()]) if (stream.chance(0.7)) fixture.pay(id);
    fixture.sendVoids();
  }

  /** Transfers, which also fund witnesses and burn money, retries, and the closing of an account. */
  send(): void {
    const { stream, fixture } = this;
    const others = [...CUSTOMERS, moduleAccountOf(custody.id), ...fixture.settings.witnesses.map(({ account }) => account)];
    const [account, asset] = [stream.pick(others), FEE_ASSET];
    const choices = [
      [operation("openAccount", { account, asset }), operation("transfer", { account, asset, amount: DOLLAR })],
      slotsOf(custody, "retry", { account }),
      [operation("closeAccount", { account: VENUE, asset })],
    ];
    fixture.chain.send(stream.pick(CUSTOMERS), stream.pick(choices));
  }

  /** Its void then races its payment. */
  cancel(): void {
    const { stream, fixture } = this;
    const record = stream.pick([...fixture.open, { id: NOBODY, account: VENUE }]);
    fixture.send(stream.chance(0.9) ? record.account : VENUE, "cancel", record);
  }

  /** Quotes, short stops, exit addresses and covers, also from those who may not send them. */
  safeguard(): void {
    const { stream, fixture } = this;
    const witnesses = fixture.settings.witnesses.map(({ account }) => account);
    const sender = stream.pick(stream.chance(0.6) ? witnesses : CUSTOMERS);
    const address = stream.pick([new Uint8Array(0), addressBytesOf(fixture.settings.contract), addressBytesOf(addressNamed(sender))]);
    for (const account of witnesses) if (fixture.chain.balanceOf(account) === undefined) this.#fund(account);
    stream.pick([
      () => [sender, ...witnesses].map((each) => fixture.send(each, "quoteFee", { fee: BigInt(stream.between(0, 5)) * DOLLAR })),
      () => [fixture.send(sender, "stop", {}), this.report(), fixture.send(sender, "resume", {})],
      () => fixture.send(sender, "setExit", { address }),
      () => fixture.send(sender, "cover", { amount: stream.pick([0n, 9n]) }),
      () => fixture.send(stream.pick([sender, VENUE]), "reclaim", {}),
    ])();
  }

  raise(): void {
    const { fixture } = this;
    if (fixture.version === custody.version) return;
    this.repair();
    fixture.version++;
    fixture.plan({});
  }

  /** A quorum's keys pay a withdrawal that nobody has made. */
  forge(): void {
    const { stream, fixture } = this;
    const { contract, settings } = fixture;
    const amount = stream.pick([settings.withdrawalMax, BigInt(stream.between(1, 300)) * DOLLAR]);
    const head = { count: contract.log.length, logHash: contract.hashes.at(-1) as string };
    const record = { id: idOf(`forged ${stream.uint32()}`), to: addressNamed("thief"), amount, ...head };
    const signatures = settings.witnesses.map(({ address }) => signatureOf(address, record));
    if (contract.request(record, signatures) === "ok") contract.pay(record.id);
  }

  /** Covers, reimbursements and repayments, also by those who cannot afford them. */
  makeGood(): void {
    const { stream, fixture } = this;
    const sender = stream.pick([VENUE, ...CUSTOMERS]);
    const entries = [1, ...rowsOf(fixture.chain.ledger, custody, "withheld").map(({ entry }) => entry)];
    stream.pick([
      () => entries.map((entry) => fixture.send(stream.pick(CUSTOMERS), "reimburse", { entry })),
      () => fixture.send(sender, "repay", {}),
      () => fixture.hasDiverged || fixture.cover(stream.pick([0n, 0n, 1n])),
    ])();
  }

  /** Stolen keys of plans begin a repair, approve a list that allows any deficit, and try to reopen. */
  takeOver(): void {
    const { fixture } = this;
    fixture.beginRepair();
    const list = { chainId: NOBODY, progress: fixture.state.progress, deficitMax: 2n ** 100n, unbacked: 0n, openings: [], steps: [] };
    fixture.apply(list);
  }

  move(): void {
    const { fixture } = this;
    if (fixture.version === 1 || fixture.hasDiverged) return;
    for (const { account } of fixture.settings.witnesses) this.#fund(account);
    fixture.move(addressNamed(`contract ${fixture.chain.ledger.height}`));
  }

  evict(): void {
    const { chain, settings } = this.fixture;
    const witnesses = settings.witnesses.map(({ account }) => account);
    const balancesOf = (): string => witnesses.map((account) => chain.balanceOf(account)).join();
    const before = balancesOf();
    chain.timeMs += 200 * RENT.dayMs;
    chain.send(VENUE, evict([...CUSTOMERS, ...witnesses].map((account) => ({ account, asset: FEE_ASSET }))));
    assert(balancesOf() === before, "CU5: rent evicts no witness");
  }

  restart(): void {
    this.fixture.chain.restart();
  }

  changeWitnesses(): void {
    const { stream, fixture } = this;
    const kept = stream.shuffled(fixture.settings.witnesses).slice(0, stream.between(1, 4));
    fixture.setWitnesses([...kept, witnessNamed(`witness ${++this.#witnessesMade}`)]);
  }

  repair(): void {
    const { fixture } = this;
    if (fixture.hasDiverged || fixture.state.isUnderRepair) fixture.repair();
  }

  settle(): void {
    const { fixture } = this;
    const { contract, chain } = fixture;
    contract.blacklist.clear();
    // A witness that was misled pays to change its votes.
    for (const { account } of fixture.settings.witnesses) this.#fund(account);
    this.repair();
    fixture.catchUp();
    if (fixture.version === custody.version) fixture.cover();
    fixture.relay();
    fixture.check();
    assert(fixture.state.count === contract.log.length && !fixture.hasDiverged, "CU4: the log never stalls");
    assert(fixture.open.length === 0, "CU12: every withdrawal is paid in the end");
    chain.restart();
  }

  #fund(account: AccountId): void {
    const key = { account, asset: FEE_ASSET };
    this.fixture.chain.send(VENUE, [operation("openAccount", key), operation("transfer", { ...key, amount: DOLLAR })]);
  }

  /** It follows the true log up to the module's count. A lie is never told twice, so liars at different times do not add up to a quorum. */
  #falseLog(): readonly LogEntry[] {
    const { stream, fixture } = this;
    const record = stream.pick([...fixture.open, undefined]);
    const unique: LogEntry = { kind: "deposit", subject: stream.pick(CUSTOMERS), amount: BigInt(stream.uint32()) };
    const further: readonly LogEntry[] = [
      { kind: "deposit", subject: stream.pick(CUSTOMERS), amount: 2n ** stream.pick([96n, 128n, 255n]) },
      { kind: "payment", subject: record?.id ?? idOf("no withdrawal"), amount: (record?.amount ?? DOLLAR) + stream.pick([0n, 0n, 1n]) },
    ];
    return [...fixture.contract.log.slice(0, fixture.state.count), unique, ...further.filter(() => stream.chance(0.6))];
  }
}
