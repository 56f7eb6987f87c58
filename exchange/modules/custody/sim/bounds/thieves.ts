/** CU132: the steps that need stolen keys, or a failure of finality. */

import { unreachable } from "../../../../../types/assert.ts";
import { ZERO_HASH } from "../../../../../types/ids.ts";
import { linkSteps } from "../../crypto/hashes.ts";
import { smallerOf } from "../../wire/books.ts";
import { type LogEntry, moveIdOf, ZERO_ADDRESS } from "../../wire/log.ts";
import { addressOf, ENTRIES_KEPT, ENTRY_KEPT_MS_MIN, REPORT_ENTRIES_MAX } from "../../wire/terms.ts";
import type { SignedWithdrawal } from "../../wire/typed_data.ts";
import { DOLLAR, idOf } from "../chain.ts";
import { addressNamed } from "../fixture.ts";
import { messageOf } from "../reads.ts";
import type { Books } from "./books.ts";
import type { EvmSide } from "./evm_side.ts";
import { lastSharedOf, repairPlanOf } from "./repairs.ts";
import { isThief, PEOPLE, type Person, type StepOf } from "./steps.ts";
import { CASES, type Threat } from "./threats.ts";
import { ACCOUNTS, type Venue, WALLETS, witnessesNamed } from "./venue.ts";

type ThiefStep = StepOf<"lie" | "flood" | "forge" | "recycle" | "void" | "stop" | "approve" | "makeTrue" | "plan" | "revert">;

/** What the thieves need of the plan's player. */
interface Player {
  readonly venue: Venue;
  readonly books: Books;
  readonly evm: EvmSide;
  readonly threat: Threat;
  deposit(person: Person, amount: bigint): string;
}

const OWN_CONTRACT = addressNamed("the thieves' contract");
const OWN_WITNESSES = witnessesNamed("thieves' witness", 1);
/** A step `makeTrue` costs the thieves at most this. */
const WEALTH = 100_000n * DOLLAR;

export class Thieves {
  readonly #player: Player;
  /** The false entries since the logs last agreed. */
  #lies: LogEntry[] = [];
  #forgeries = 0;

  constructor(player: Player) {
    this.#player = player;
  }

  run(step: ThiefStep): string | boolean {
    const { venue, threat } = this.#player;
    if (!threat.hasQuorum && (step.move === "plan" || step.move === "revert")) return "these thieves cannot do that";
    switch (step.move) {
      case "lie":
        return this.#lie(step);
      case "flood":
        return this.#flood(step.entries);
      case "forge":
        return this.#forge(step);
      case "recycle": {
        const forgeries = Array.from({ length: step.times }, () => this.#forgeryOf(venue.contract.available));
        return this.#player.evm.forge(forgeries, ({ amount }) => this.#player.deposit(step.who, amount));
      }
      case "void":
        return this.#void();
      case "stop":
        return this.#stop();
      case "approve":
        return this.#approve();
      case "makeTrue":
        return this.#makeTrue();
      case "plan":
        return this.#plan(step);
      case "revert":
        return this.#revert(step.entries);
      default:
        return unreachable(step);
    }
  }

  #lie({ kind, who, dollars }: StepOf<"lie">): boolean {
    const amount = BigInt(dollars) * DOLLAR;
    if (kind === "deposit") return this.#report([{ kind, subject: ACCOUNTS[who], amount, address: WALLETS[who] }], amount);
    if (kind === "cover") return this.#report([{ kind, subject: ZERO_HASH, amount, address: WALLETS.thief }], amount);
    if (kind === "move") return this.#report([{ kind, subject: moveIdOf(OWN_CONTRACT), amount, address: OWN_CONTRACT }], 0n);
    const { open } = this.#player.venue;
    const record = open.find(({ account }) => account === ACCOUNTS[who]) ?? open[0];
    if (record === undefined) return this.#report([{ kind: "payment", subject: ZERO_HASH, amount, address: WALLETS.thief }], 0n);
    if (kind === "void") return this.#report([{ kind, subject: record.id, amount: 0n, address: ZERO_ADDRESS }], record.amount);
    const address = kind === "payment" ? addressOf(record.to) : OWN_CONTRACT;
    return this.#report([{ kind: "payment", subject: record.id, amount: record.amount, address }], record.amount);
  }

  /** Entries without any effect, which displace the earlier ones from what a repair can undo. */
  #flood(count: number): boolean {
    const { venue, books } = this.#player;
    books.hasFlooded ||= venue.state.count + count > ENTRIES_KEPT;
    const entry: LogEntry = { kind: "void", subject: ZERO_HASH, amount: 0n, address: ZERO_ADDRESS };
    for (let left = count; left > 0; left -= REPORT_ENTRIES_MAX) {
      venue.chain.timeMs += ENTRY_KEPT_MS_MIN;
      if (!this.#report(Array(Math.min(left, REPORT_ENTRIES_MAX)).fill(entry), 0n)) return false;
    }
    return true;
  }

  /** `credit` is the most that these entries can add to the chain's dollars. */
  #report(entries: readonly LogEntry[], credit: bigint): boolean {
    const { venue, books, evm, threat } = this.#player;
    if (!venue.hasDiverged) this.#lies = [];
    const isApplied = evm.vote(evm.stolenOf(venue.settings.witnesses), entries);
    if (!threat.hasQuorum) books.require("CU135 lie", !isApplied, () => "the module has applied a lie of the validators' witnesses");
    if (!isApplied && !threat.hasQuorum) books.cases.add(CASES.lieFails);
    if (!isApplied) return false;
    this.#lies.push(...entries);
    books.falseCredits += credit;
    return true;
  }

  #forgeryOf(amount: bigint): SignedWithdrawal {
    const { log, hashes } = this.#player.venue.contract;
    return { id: idOf(`forgery ${++this.#forgeries}`), to: WALLETS.thief, amount, count: log.length, logHash: hashes.at(-1) as string };
  }

  #forge({ kind, dollars }: StepOf<"forge">): boolean {
    const { venue, evm, books, threat } = this.#player;
    const fresh = this.#forgeryOf(smallerOf(BigInt(dollars) * DOLLAR, venue.contract.available));
    const records = venue.open.map(messageOf);
    const victim = kind === "redirected" ? records.find(({ to }) => to !== WALLETS.thief) : undefined;
    const unpayable = kind === "restamped" ? records.find((record) => !books.isTrue(record)) : undefined;
    const copied = unpayable && { id: unpayable.id, to: unpayable.to, amount: unpayable.amount };
    const { timeMs } = venue.contract;
    const isPaid = evm.forge([{ ...fresh, ...(victim && { id: victim.id }), ...copied }]);
    if (threat.isWatched && !isPaid && venue.contract.timeMs > timeMs) books.cases.add(CASES.paused);
    return isPaid;
  }

  #void(): string | boolean {
    const { venue, evm, books } = this.#player;
    const [record] = venue.open;
    const result = record !== undefined && evm.void(record.id, evm.stolenOf(evm.witnesses));
    if (result === "noQuorum") books.cases.add(CASES.voidFails);
    return result;
  }

  #stop(): string {
    const { venue, books } = this.#player;
    const result = venue.send(venue.settings.witnesses[0]?.account ?? ACCOUNTS.thief, "stop", {});
    if (result === "ok") books.cases.add(CASES.stopped);
    return result;
  }

  /** Version 2 lets a quorum and the fee account allow any deficit. */
  #approve(): string | boolean {
    const { venue, evm } = this.#player;
    const { chainId, progress, isUnderRepair, feeAccount } = venue.state;
    if (!isUnderRepair || !PEOPLE.some((person) => isThief(person) && ACCOUNTS[person] === feeAccount)) return false;
    const list = { chainId, progress, deficitMax: 2n ** 100n, unbacked: 0n, openings: [], steps: [] };
    const [first] = venue.approve(list, evm.stolenOf(venue.settings.witnesses).slice(0, 1));
    if (first !== "ok") return first ?? false;
    venue.approve(list, evm.stolenOf(venue.settings.witnesses).slice(1));
    return venue.send(feeAccount, "confirm", linkSteps(list).approval);
  }

  /** The thieves really make their false deposits, so that the signatures of the false log may become valid. */
  #makeTrue(): boolean {
    const { books } = this.#player;
    const [lie] = this.#lies.splice(0, 1);
    const who = PEOPLE.find((person) => isThief(person) && ACCOUNTS[person] === lie?.subject);
    if (lie?.kind !== "deposit" || who === undefined || lie.amount > WEALTH) return false;
    this.#player.deposit(who, lie.amount);
    const { log, hashes } = this.#player.venue.contract;
    if (books.moments.some(({ count, logHash }) => count === log.length && logHash === hashes.at(-1))) books.cases.add(CASES.madeTrue);
    return true;
  }

  #plan(step: StepOf<"plan">): string {
    const { venue, books } = this.#player;
    const shared = lastSharedOf(venue);
    const count = step.repair === "early" ? Math.max(venue.firstCount - 2, shared - 2) : shared;
    const dropped = venue.plan({
      ...(step.repair !== "none" && { repair: repairPlanOf(venue, count) }),
      ...(step.feeAccount && { feeAccount: ACCOUNTS[step.feeAccount] }),
      ...(step.witnesses && { witnesses: OWN_WITNESSES }),
      ...(step.contract && { contract: OWN_CONTRACT }),
      ...(step.limit && { withdrawalMax: BigInt(step.limit) * DOLLAR }),
      ...(step.fee !== undefined && { withdrawalFee: BigInt(step.fee) * DOLLAR }),
    });
    if (dropped !== undefined) return dropped;
    if (step.repair === "early") books.cases.add(CASES.trueUndone);
    if (step.witnesses) books.cases.add(CASES.ownWitnesses);
    if (step.contract) books.cases.add(CASES.ownContract);
    if (step.limit) books.cases.add(CASES.ownLimit);
    books.hasOwnLimit ||= step.limit !== undefined;
    return "ok";
  }

  #revert(entries: number): boolean {
    const { venue, books } = this.#player;
    const { contract, firstCount } = venue;
    const hadDiverged = venue.hasDiverged;
    const reverted = contract.reorganise(Math.max(firstCount, contract.log.length - entries));
    for (const { kind, subject, amount } of reverted) {
      const refund = books.withdrawals.find(({ id }) => id === subject)?.amount ?? 0n;
      books.falseCredits += kind === "deposit" || kind === "cover" ? amount : refund;
    }
    if (venue.hasDiverged && !hadDiverged) books.cases.add(CASES.reverted);
    return reverted.length > 0;
  }
}
