/** Runs the parties of one rollup on a simulated chain. They read the ledger that is furthest ahead. On real nodes, the sequencer's and
 *  the verifiers' own processes take their place. */

import { type Clients, clientsOf, newestLedgerOf } from "../../../../chaos/modules/clients.ts";
import { activeOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { type Actor, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, SimulatedNodes, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { TableReaders } from "../../../../ledger/modules/application.ts";
import type { QueryResult } from "../../../../ledger/modules/reader.ts";
import { assert } from "../../../../types/assert.ts";
import { toHex } from "../../../../types/bytes.ts";
import { Height } from "../../../../types/ids.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { programs } from "../../programs/api.ts";
import { prepare } from "../../programs/vm/index.ts";
import { rollups } from "../api.ts";
import { callsRootOf } from "../crypto/calls_root.ts";
import { Replica } from "../replica/replica.ts";
import type { InboxEntry } from "../wire/entries.ts";
import { CALL_FUEL_MIN, FUEL_PER_SECOND_MIN } from "../wire/terms.ts";
import { bankCode } from "./bank_program.ts";
import { type Cast, castOf, Parties, type View } from "./parties.ts";
import { encodeHonest } from "./test_oracle.ts";

export const PARAMETERS = { bondMin: 1_000n, periodMsMin: 1_000, recordFee: 3n, gasFee: 1n };

/** Short enough for claims to become final within a run. */
const TERMS = { bond: 1_617n, periodMs: 3_500, forceMs: 700, fuelPerSecond: 2 * FUEL_PER_SECOND_MIN };
/** All parties share one connection. */
const CLIENT = 9_800;
const PAUSE_US_MAX = 80_000;
const OPEN_MAX = 96;

export function startRollupWorkload(context: WorkloadContext, nodes: SimulatedNodes): ModuleWorkload {
  new RollupWorkload(context, nodes).schedule();
  return {};
}

class RollupWorkload {
  readonly #context: WorkloadContext;
  readonly #nodes: SimulatedNodes;
  readonly #clients: Clients;
  readonly #cast: Cast;
  readonly #code = bankCode(SECOND_ASSET);
  readonly #hash = toHex(sha256(this.#code));
  readonly #sending = new Set<string>();
  /** What was posted, by its root. */
  readonly #calls = new Map<string, Uint8Array>();
  #running: { readonly replica: Replica; readonly parties: Parties } | undefined;
  #nowUs = 0;

  constructor(context: WorkloadContext, nodes: SimulatedNodes) {
    this.#context = context;
    this.#nodes = nodes;
    // Installing the code takes congestion fees to their highest.
    this.#clients = clientsOf(context, rollups, { openMax: OPEN_MAX, congestionFactor: 1_024 });
    const cast = castOf(context);
    const [alice, bob] = this.#clients.changeKeys([cast.alice, cast.bob]) as [Actor, Actor];
    this.#cast = { ...cast, alice, bob };
  }

  schedule(): void {
    this.#clients.repeat(0, PAUSE_US_MAX, (atUs) => {
      this.#nowUs = atUs;
      const newest = newestLedgerOf(this.#context);
      if (newest !== undefined) this.#act(newest);
    });
  }

  #act(ledger: Ledger): void {
    const module = activeOf(ledger, rollups);
    if (module === undefined) return;
    const tables = module.tables as TableReaders<typeof rollups>;
    const own = tables.rollups.list({ limit: 100 }).entries.find(({ value }) => value.sequencer === this.#cast.sequencer.account);
    if (own === undefined) return this.#create(ledger);
    const result = module.query("stateOf", own.key);
    assert(result.ok, "the query of a rollup succeeds");
    const view = result.output as View;
    this.#running ??= this.#start(view, module.query("boundOf", { rollup: view.rollup }));
    const { replica, parties } = this.#running;
    while (replica.last.batches < view.batches) {
      const batch = tables.batches.get({ ...own.key, batch: replica.last.batches });
      if (batch === undefined) return;
      const inbox = Array.from({ length: batch.inbox }, (_, at) => tables.inbox.get({ ...own.key, entry: batch.firstInbox + at }));
      replica.apply({ timeMs: batch.timeMs, inbox: inbox as InboxEntry[], calls: this.#calls.get(batch.callsRoot) ?? new Uint8Array() });
    }
    for (const { actor, key, operation, input } of parties.act(view)) {
      if (input.calls instanceof Uint8Array) this.#calls.set(callsRootOf(input.calls), input.calls);
      this.#send(actor, key, slotsOf(rollups, operation, input as never));
    }
  }

  #start(view: View, bound: QueryResult) {
    assert(bound.ok, "a rollup that exists has a bound, or 0");
    const prepared = prepare(this.#code);
    assert(prepared.ok, "the bank program is valid");
    const scope = { chainId: this.#context.workload.chainId, rollup: view.rollup };
    const machine = {
      ...scope,
      program: prepared.program,
      freeLeaves: Number(bound.output?.freeLeaves),
      verifyEd25519: this.#nodes.verifyEd25519,
    };
    const replica = new Replica(machine, { checkpointsMax: 4 });
    return { replica, parties: new Parties(this.#cast, this.#clients.stream, replica) };
  }

  #create(ledger: Ledger): void {
    const [{ claimant, verifier, sequencer }, code] = [this.#cast, this.#hash];
    if (this.#running !== undefined) return;
    if (activeOf(ledger, programs)?.tables.codes?.has({ hash: code }) !== true) {
      const upload = slotsOf(programs, "upload", { offset: 0, bytes: this.#code });
      return this.#send(claimant, "install", [...upload, ...slotsOf(programs, "install", { gasPriceMax: 1_024, hash: code })]);
    }
    // Only the module's own scenarios are written so that every move arrives in time.
    const arePunctual = this.#context.scenario.name.startsWith("rollups_");
    const input = encodeHonest({ accounts: new Set([claimant.account, verifier.account]), arePunctual });
    this.#send(
      claimant,
      "create",
      slotsOf(rollups, "create", { ...TERMS, code, sequencer: sequencer.account, fuel: CALL_FUEL_MIN, input }),
    );
  }

  /** Each validator gets a copy, as a move cannot wait for a client's retry. */
  #send(actor: Actor, key: string, slots: readonly Operation[]): void {
    const { simulatedClient } = this.#context.workload;
    const name = `${actor.account} ${key}`;
    if (this.#sending.has(name)) return;
    this.#sending.add(name);
    const composed = this.#clients.compose(actor, slots, { expiryHeight: Height.of(simulatedClient.finalHeight + 10_000) });
    const running = this.#nodes.keys.flatMap((_, node) => (this.#nodes.applicationOf(node) === undefined ? [] : [node]));
    simulatedClient.send(
      { client: CLIENT, ...composed, validator: this.#clients.stream.pick(running), onDone: () => this.#sending.delete(name) },
      this.#nowUs,
    );
    for (const validator of running) simulatedClient.sendOnce({ client: CLIENT, bytes: composed.bytes, validator }, this.#nowUs);
  }
}
