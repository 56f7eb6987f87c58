/** A rollup on a simulated chain: owners who open, deposit and exit, and an operator whose batches are honest and cheating in turn. If the
 *  scenario has version 1, the venue retires it near the end. On real
 *  nodes, `testnet --workload validity` and the chaos scenario of ZK13 take its place. */

import { actorsFrom, type Clients, clientsOf, newestLedgerOf } from "../../../../chaos/modules/clients.ts";
import { choicesOf, type WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { activeOf, rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import { type Actor, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { venue } from "../../venue/api.ts";
import { peopleOf } from "../../venue/sim/index.ts";
import { validity } from "../api.ts";
import { blindingOf, tagOf, unmaskBalance } from "../crypto/accounts.ts";
import { encodeBatch } from "../wire/batch.ts";
import { hexOfElement, numberOfBytes } from "../wire/elements.ts";
import { cheatingBatch, honestBatch, type Means, type Owner } from "./batches.ts";
import { type RollupView, viewOf } from "./chain_view.ts";
import { tokenOf } from "./tokens.ts";

/** Short enough for many batches and some exits within a run. */
export const PARAMETERS = { accountFee: 5n, proofEveryMs: 100, exitMs: 1_200 };

const OWNERS = 6;
/** As a share of the run. */
const RETIRED_AFTER = 0.7;
const PAUSE_US_MAX = { venue: 300_000, operator: 80_000, owner: 900_000 };

/** The operator, and then the owners. */
export const actorsOf = (keys: WorkloadKeys): readonly Actor[] => actorsFrom(keys, "private rollup's keys", 1 + OWNERS);

export class PrivateWorkload {
  readonly #context: WorkloadContext;
  readonly #clients: Clients;
  readonly #stream: Stream;
  readonly #actors: readonly Actor[];
  /** The same, as they sign transfer batches. */
  readonly #signers: readonly Actor[];
  /** Two keys of the venue. */
  readonly #people: readonly Actor[];
  /** View keys by their tags. */
  readonly #keys = new Map<string, bigint>();
  readonly #signed: Means["signed"] = new Map();
  #batches = 0;
  #hasAdmitted = false;
  readonly #announced = new Set<"create" | "retire">();

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#actors = actorsOf(context);
    this.#people = peopleOf(context).slice(0, 2);
    const actors = [...this.#people, ...this.#actors];
    this.#clients = clientsOf(context, validity, { actors, congestionFactor: 20, firstClient: 12_200, streamName: "private rollup" });
    this.#stream = this.#clients.stream;
    this.#signers = this.#clients.changeKeys(this.#actors);
  }

  start(): void {
    const [[operator, ...owners], [first, second]] = [this.#actors as [Actor, ...Actor[]], this.#people as [Actor, Actor]];
    this.#repeat(first, PAUSE_US_MAX.venue, (ledger, atUs) => this.#announce(ledger, operator, atUs));
    this.#repeat(second, PAUSE_US_MAX.venue, (ledger) => this.#approve(ledger));
    this.#repeat(operator, PAUSE_US_MAX.operator, (ledger) => this.#admit(ledger) ?? this.#settle(ledger));
    for (const owner of owners) this.#repeat(owner, PAUSE_US_MAX.owner, (ledger) => this.#act(ledger, owner));
  }

  /** One transaction after the other, each from the state of the node that is furthest ahead. */
  #repeat(actor: Actor, pauseUsMax: number, draw: (ledger: Ledger, atUs: number) => readonly Operation[]): void {
    const schedule = (afterUs: number): void =>
      this.#clients.after(afterUs, pauseUsMax, (atUs) => {
        const ledger = newestLedgerOf(this.#context);
        const slots = ledger === undefined ? [] : draw(ledger, atUs);
        if (slots.length === 0) schedule(atUs);
        else this.#clients.send(actor, slots, atUs, (done) => schedule(done.atUs));
      });
    schedule(0);
  }

  #rollupIn(ledger: Ledger): RollupView | undefined {
    return viewOf(ledger)?.rollups.find(({ operator }) => operator === this.#actors[0]?.account);
  }

  #announce(ledger: Ledger, { account: operator }: Actor, atUs: number): readonly Operation[] {
    const [{ scenario, endsAtUs }, { rollup } = { rollup: 0 }] = [this.#context, this.#rollupIn(ledger)];
    const hasFirst = choicesOf(scenario.modules).some(({ name, version }) => name === validity.name && version === 1);
    const step = rollup > 0 && hasFirst && atUs > RETIRED_AFTER * endsAtUs() ? "retire" : "create";
    if (this.#announced.has(step) || viewOf(ledger) === undefined) return [];
    this.#announced.add(step);
    const terms = { operator, asset: SECOND_ASSET, shape: "small" } as const;
    return slotsOf(
      venue,
      "announce",
      step === "create" ? announcementOf(validity, step, terms) : announcementOf(validity, step, { rollup }),
    );
  }

  #approve(ledger: Ledger): readonly Operation[] {
    const found = rowsOf(ledger, venue, "announcements").find(({ module, approvals }) => module === validity.id && approvals === 1);
    return found === undefined ? [] : slotsOf(venue, "approve", { announcement: found.announcement });
  }

  #act(ledger: Ledger, actor: Actor): readonly Operation[] {
    const [stream, { rollup, accounts = [] } = {} as Partial<RollupView>] = [this.#stream, this.#rollupIn(ledger)];
    if (rollup === undefined) return [];
    const { account, commitment } = accounts.find((each) => each.account.owner === actor.account) ?? {};
    const deposit = slotsOf(validity, "deposit", { rollup, amount: BigInt(stream.pick([0, 7, 5_000, 10 ** 9])) });
    if (account === undefined) {
      const key = numberOfBytes(stream.bytes(31));
      this.#keys.set(tagOf(key), key);
      return [...slotsOf(validity, "open", { rollup, tag: tagOf(key), keyNonce: 0n }), ...deposit];
    }
    const key = (this.#keys.get(account.tag) ?? 0n) + (stream.chance(0.25) ? 1n : 0n);
    if (!stream.chance(account.isExiting ? 0.6 : 0.05)) return stream.chance(0.12) ? slotsOf(validity, "exit", { rollup }) : deposit;
    // Now and then in the way that is not this account's.
    const showsKey = viewOf(ledger)?.version === 1 || (commitment === undefined) !== stream.chance(0.2);
    if (showsKey) return slotsOf(validity, "claim", { rollup, key: hexOfElement(key) });
    const balance = unmaskBalance(this.#keys.get(account.tag) ?? 0n, account) + (stream.chance(0.15) ? 1n : 0n);
    return slotsOf(validity, "claimBalance", { rollup, balance, blinding: hexOfElement(blindingOf({ key, salt: account.salt })) });
  }

  /** Once: the operator admits itself, and an owner who has no account then. */
  #admit(ledger: Ledger): readonly Operation[] | undefined {
    if (this.#hasAdmitted || activeOf(ledger, validity)?.api.operations.admit === undefined) return undefined;
    const view = this.#rollupIn(ledger);
    if (view === undefined) return undefined;
    this.#hasAdmitted = true;
    const absent = this.#actors.filter(({ account }) => !view.accounts.some((each) => each.account.owner === account));
    return absent.slice(0, 2).flatMap(({ account: owner }) => slotsOf(validity, "admit", { rollup: view.rollup, owner }));
  }

  #settle(ledger: Ledger): readonly Operation[] {
    const [stream, view] = [this.#stream, this.#rollupIn(ledger)];
    const known = view?.accounts.flatMap(({ id, account }): Owner[] => {
      const [key, actor] = [this.#keys.get(account.tag), this.#signers.find((each) => each.account === account.owner)];
      const isSkipped = key === undefined || actor === undefined || (account.isExiting && stream.chance(0.7));
      return isSkipped ? [] : [{ id, account, key, sign: actor.sign }];
    });
    if (view === undefined || known === undefined || known.length < 2) return [];
    const scope = { ...view, chainId: this.#context.workload.chainId, version: viewOf(ledger)?.version ?? 1 };
    const owners = stream.shuffled(known).slice(0, stream.pick([2, 3, 4, 4]));
    const means = { scope, stream, owners, signed: this.#signed, nowMs: viewOf(ledger)?.clock.timeMs ?? 0 };
    const count = this.#batches++;
    const batch = count % 2 === 0 ? honestBatch(means) : cheatingBatch(means, this.#context.scenario.seed + (count >> 1));
    return slotsOf(validity, "settle", {
      rollup: view.rollup,
      number: view.batches + 1,
      batch: encodeBatch({ ...batch, proof: tokenOf(batch) }),
    });
  }
}
