/** The CPU time of a rollup of the example vault with 2^16 steps, on a ledger in this process: what the chain spends on a batch, a verifier
 *  on replay, and both on refuting a false claim. Round trips are counted, not timed. Run: node exchange/modules/rollups/bench/rollups_bench.ts */

import process from "node:process";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createEd25519Signer, ed25519PublicKeyOf, verifyEd25519 } from "../../../../crypto/ed25519_sodium.ts";
import { sha256, useHashPairs } from "../../../../crypto/hashes.ts";
import type { TableReaders } from "../../../../ledger/modules/application.ts";
import { type ModuleChain, openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { nativePairHasher } from "../../../../ledger/tables/pair_hasher_native.ts";
import { useNativeBytes } from "../../../../node/machine/native_bytes.ts";
import { assert } from "../../../../types/assert.ts";
import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { programs } from "../../programs/api.ts";
import { exampleCode } from "../../programs/examples/index.ts";
import { state as programsState } from "../../programs/state/index.ts";
import { prepare } from "../../programs/vm/index.ts";
import { rollups } from "../api.ts";
import { nextClaim, nextMoves, type RollupView, type Roots } from "../replica/moves.ts";
import { Replica } from "../replica/replica.ts";
import { falseRoots } from "../sim/false_roots.ts";
import { state } from "../state/index.ts";
import { type InboxEntry, signCall } from "../wire/entries.ts";
import { BATCH_ENTRIES_MAX, FREE_LEAVES, ROLLUP_DEFAULTS } from "../wire/terms.ts";

export interface RollupsBenchReport {
  readonly steps: number;
  /** A block with one full batch, with the building of its transaction. */
  readonly batchMs: number;
  readonly replayedCallsPerSecond: number;
  /** From the claim to the one step. Both parties share a replica, so `decisionsMs` is what each of them would spend. */
  readonly dispute: { readonly moves: number; readonly decisionsMs: number; readonly chainMs: number; readonly proofBytes: number };
}

const STEPS = 2 ** 16;
const USERS = 1_000;
const FUEL = 150_000;
const NOTHING = new Uint8Array();

export function benchRollups(): RollupsBenchReport {
  useNativeBytes();
  useHashPairs(nativePairHasher.hashPairs);
  const { chain, replica } = openRollup();
  const users = Array.from({ length: USERS }, (_, index) => {
    const seed = sha256(Uint8Array.of(index, index >> 8));
    return { account: toHex<AccountId>(ed25519PublicKeyOf(seed)), sign: createEd25519Signer(seed), nonce: 0 };
  });
  const moveTo = (index: number, shares: number): Uint8Array =>
    concatBytes([fromHex(users[index % USERS]?.account ?? ""), new Uint8Array(16).fill(shares, 0, 1)]);
  const spent = { batchMs: 0, replayMs: 0 };
  const post = (inbox: number, calls: Uint8Array): void => {
    const [{ batches: batch, taken }, { timeMs }] = [replica.last, chain];
    spent.batchMs += processorMsOf(() => send(chain, "sequencer", "batch", { batch, timeMs, inbox, calls }));
    const data = { timeMs, inbox: inboxOf(chain, taken, inbox), calls };
    spent.replayMs += processorMsOf(() =>
      assert(
        replica.apply(data).every(({ outcome }) => outcome === "ok"),
        "all calls succeed",
      ),
    );
    chain.advance(100);
  };
  const queue = (method: string, amount: bigint, input: Uint8Array) =>
    send(chain, "funder", "send", { asset: 1, amount, fuel: FUEL, method, input });
  queue("deposit", 1_000n, NOTHING);
  post(1, NOTHING);
  for (let index = 0; index < USERS; index++) {
    queue("move", 0n, moveTo(index, 255));
    if (index % 100 === 99) post(100, NOTHING);
  }
  const [first, before] = [replica.last, { ...spent }];
  while (replica.last.steps < STEPS) {
    const calls = Array.from({ length: Math.min(BATCH_ENTRIES_MAX, STEPS - replica.last.steps) }, (_, at) => {
      const index = replica.last.steps + at;
      const user = users[index % USERS] as (typeof users)[number];
      const call = { sender: user.account, nonce: user.nonce++, fuel: FUEL, method: "move", input: moveTo(7 * index + 1, 1) };
      return signCall(replica.machine, call, user.sign);
    });
    post(0, concatBytes(calls));
  }
  return {
    steps: STEPS,
    batchMs: (spent.batchMs - before.batchMs) / (replica.last.batches - first.batches),
    replayedCallsPerSecond: Math.round((1_000 * (STEPS - first.steps)) / (spent.replayMs - before.replayMs)),
    dispute: refute(chain, replica),
  };
}

function openRollup(): { readonly chain: ModuleChain; readonly replica: Replica } {
  const bytes = exampleCode("vault");
  const [code, prepared] = [toHex(sha256(bytes)), prepare(bytes)];
  assert(prepared.ok, "the example is valid");
  const chain = openModuleChain(
    [
      { state: programsState, parameters: { deposit: 0n, byteDeposit: 0n, cellDeposit: 0n, isOpen: true, deployers: NOTHING } },
      { state, parameters: { bondMin: 1_000n, periodMsMin: 1_000, recordFee: 0n, gasFee: 0n } },
    ],
    { audit: undefined },
  );
  chain.send("funder", [
    ...slotsOf(programs, "upload", { offset: 0, bytes }),
    ...slotsOf(programs, "install", { gasPriceMax: 0, hash: code }),
  ]);
  const terms = { ...ROLLUP_DEFAULTS, code, sequencer: chain.account("sequencer"), bond: 1_600n, fuelPerSecond: 400_000_000 };
  send(chain, "funder", "create", { ...terms, fuel: FUEL, input: NOTHING });
  const replica = new Replica({
    chainId: chain.ledger.chainId,
    rollup: 1,
    program: prepared.program,
    freeLeaves: FREE_LEAVES,
    verifyEd25519,
  });
  replica.apply({ timeMs: chain.timeMs, inbox: inboxOf(chain, 0, 1), calls: NOTHING });
  return { chain, replica };
}

function refute(chain: ModuleChain, replica: Replica): RollupsBenchReport["dispute"] {
  const view = () => chain.queries.stateOf?.({ rollup: 1 }) as unknown as RollupView;
  const parties: readonly [string, Roots][] = [
    ["liar", falseRoots(replica, 43_690)],
    ["verifier", replica],
  ];
  const report = { moves: 0, decisionsMs: 0, chainMs: 0, proofBytes: 0 };
  do {
    const [name, roots] = parties[report.moves % 2] as [string, Roots];
    const verifier = { account: chain.account(name), replica: roots };
    let move: ReturnType<typeof nextClaim>;
    report.decisionsMs += processorMsOf(() => {
      move = report.moves++ === 0 ? nextClaim(view(), verifier, 1) : nextMoves(view(), verifier)[0];
    });
    const { operation, input } = move as NonNullable<typeof move>;
    report.chainMs += processorMsOf(() => send(chain, name, operation, input));
    if ("proof" in input) report.proofBytes = input.proof.length;
  } while (view().claims.length > 0);
  return report;
}

function send(chain: ModuleChain, name: string, operation: keyof typeof rollups.operations, input: Values): void {
  const result = chain.send(name, slotsOf(rollups, operation, { rollup: 1, ...input } as never));
  assert(result === "ok", `the benchmark's ${operation} succeeds, and is not ${result}`);
}

const inboxOf = ({ tables }: ModuleChain, first: number, length: number): InboxEntry[] =>
  Array.from({ length }, (_, at) => (tables as TableReaders<typeof rollups>).inbox.get({ rollup: 1, entry: first + at }) as InboxEntry);

function processorMsOf(run: () => void): number {
  const before = process.cpuUsage();
  run();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

if (import.meta.main) process.stdout.write(`${JSON.stringify(benchRollups(), undefined, 2)}\n`);
