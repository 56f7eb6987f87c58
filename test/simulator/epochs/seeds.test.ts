/** Seeds in which the validator set changes: what they draw, their files, and that the checkers of later epochs can fail. The gate runs a batch of them. */

import t from "tap";
import { createCheckers } from "../../../chaos/checks/all.ts";
import type { Violation } from "../../../chaos/checks/checker.ts";
import { createDispatcher } from "../../../chaos/checks/dispatcher.ts";
import { scenarioMistakes } from "../../../chaos/scenario/check.ts";
import { describeScenario } from "../../../chaos/scenario/describe.ts";
import { expandEpochSeed } from "../../../chaos/scenario/expand.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { readValue } from "../../../chaos/scenario/read.ts";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { writeScenario } from "../../../chaos/scenario/write.ts";
import type { TraceEvent } from "../../../chaos/trace/events.ts";
import { type AuditedHeight, difference } from "../../../chaos/workload/audited_height.ts";
import { createAuditor } from "../../../chaos/workload/auditor.ts";
import { KEYGEN_CODE } from "../../../chaos/workload/prediction.ts";
import { sha256 } from "../../../crypto/hashes.ts";
import type { FinalizedBlock } from "../../../engine/replica/interface.ts";
import { TRANSACTION_KINDS, type TransactionReceipt } from "../../../types/application.ts";
import { asciiBytes, toHex } from "../../../types/bytes.ts";
import { type BlockHash, type TransactionHash, ValidatorIndex } from "../../../types/ids.ts";
import { describeCode, OPERATION_CODES, TRANSACTION_CODES } from "../../support/codes.ts";
import { createFixture, modules, runScenario } from "../../support/simulator.ts";

const SCENARIOS = Array.from({ length: 200 }, (_, index) => expandEpochSeed(index + 1));
/** The scenario with commit votes that are checked before a block is final. */
const checkingFirst = (drawn) => ({ ...drawn, protocol: { ...drawn.protocol, proofDelayMs: undefined } });

const JOIN = { type: "join", atMs: 0, validator: 4 } as const;
const LEAVE = { type: "leave", atMs: 0, validator: 0 } as const;
const FILE = { version: 1, validators: 5, members: { seats: 4, changes: [JOIN, LEAVE] }, phases: { faultsMs: 1_500 } };

function scenarioOf(file: unknown): Scenario {
  const parsed = parseScenario(file);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.mistakes));
  return parsed.scenario;
}

t.test("SC5, SC7: expandEpochSeed: every seed is a scenario that can pass, and means what it always meant", async (t) => {
  t.same(SCENARIOS.flatMap(scenarioMistakes), []);
  const kinds = SCENARIOS.flatMap(({ members, sealing }) => members?.changes.map(({ type }) => `${type} ${sealing !== undefined}`) ?? []);
  t.equal(new Set(kinds).size, 8, "each kind of change, with sealing and without");
  const triggers = SCENARIOS.flatMap(({ faults }) => faults.map(({ when }) => (when.on === "save" ? when.content : when.on)));
  t.ok(triggers.includes("closing") && triggers.includes("boundary"), "faults wait for the end of an epoch");
  const delays = SCENARIOS.map(({ protocol }) => protocol.proofDelayMs === undefined);
  t.equal(new Set(delays).size, 2, "SP14: commit votes are checked before finality, and after it");
  const whole = SCENARIOS.map(checkingFirst).map(describeScenario).join("\n");
  const described = whole.replaceAll(/,(version|upgradeAtMs|strategies):\d+/g, "");
  const hashOf = (text: string): string => toHex(sha256(asciiBytes(text))).slice(0, 16);
  t.equal(hashOf(described.replaceAll(/,epochRules2FromHeight:\d+|,silent:[\d+]+/g, "")), "f3b0cde16143e141", "apart from epoch rules");
  t.equal(hashOf(described), "dd29ff0ecdc4fc25", "apart from the version of the markets");
  t.equal(hashOf(whole), "3b518f7d50c4796c");
  const rules = SCENARIOS.map(({ members }) => `${members?.parameters.epochRules2FromHeight === 1} ${members?.silent !== undefined}`);
  t.equal(new Set(rules).size, 4, "epoch rules 2 from the first block and later, with silent candidates and without");
});

t.test("writeScenario: a scenario with members is read back as it was", async (t) => {
  for (const scenario of SCENARIOS.slice(0, 30)) {
    const read = readValue(writeScenario(scenario), "yaml");
    t.same(scenarioOf(read.ok ? read.value : undefined), scenario, scenario.name);
  }
});

t.test("SC7: parseScenario: changes that cannot be, are named", async (t) => {
  const withChanges = (...changes: readonly object[]) => ({ ...FILE, members: { seats: 4, changes } });
  const silent = [1, 2].map((validator) => ({ validator, strategy: "silentLeader" }));
  const rows = [
    [withChanges({ ...JOIN, validator: 3 }), "members.changes[0].validator", /not active at genesis/],
    [withChanges({ ...LEAVE, validator: 4 }), "members.changes[0].validator", /is active at genesis: 0 to 3/],
    [withChanges(JOIN, { ...LEAVE, type: "rotate", to: 4 }), "members.changes[1].to", /must be named once/],
    [withChanges({ ...JOIN, atMs: 1_500 }), "members.changes[0].atMs", /within the fault phase/],
    [{ ...FILE, members: { seats: 4, silent: [4] } }, "members.silent[0]", /is active at genesis: 0 to 3/],
    [{ ...FILE, members: { seats: 6 } }, "members.seats", /must not exceed the 5 validators/],
    [{ ...FILE, application: "null" }, "members", /asks for the ledger/],
    [{ ...FILE, validators: 7, members: { seats: 7, changes: [LEAVE] }, byzantine: silent }, "expect", /smallest set can do without 1/],
  ] as const;
  for (const [file, path, message] of rows) t.match(parseScenario(file), { ok: false, mistakes: [{ path, message }] }, path);
});

t.test(
  "CW5: createCheckers: the trace events of a run in which owners replace a member, each time with one lie about the last epoch",
  async (t) => {
    const scenario = scenarioOf(FILE);
    const events: TraceEvent[] = [];
    t.equal(runScenario(scenario, { observers: [(event) => events.push(event)] }).violation, undefined);
    const began = events.findLast((event) => event.type === "epochBegan");
    t.same(began?.seats, [1, 2, 3, 4]);
    const isVote = (event: TraceEvent): boolean =>
      event.type === "signedVote" && event.vote.ballot.kind === "vote" && event.validator === 4;
    const vote = events.findLast(isVote);
    const old = events.findLast((event) => event.type === "signedVote" && event.validator === 0);
    if (vote?.type !== "signedVote" || old === undefined) throw new Error("the newcomer and the member that goes have voted");

    function validate(lie: readonly TraceEvent[], judged = scenario): string | undefined {
      const found: Violation[] = [];
      const checkers = createCheckers({ cluster: createFixture(judged, "fast").checked, scenario: judged });
      const dispatch = createDispatcher(checkers, { validators: 5, report: (_, violation) => found.push(violation) });
      for (const event of events) for (const each of event === vote ? [event, ...lie] : [event]) dispatch(each);
      return found[0]?.detail;
    }

    const other = { ...vote.vote.ballot, blockHash: "ee".repeat(32) as BlockHash };
    t.equal(validate([]), undefined);
    t.match(validate([{ ...vote, vote: { ...vote.vote, ballot: other } }]), /Node 4 signed two votes/);
    t.match(
      validate([{ ...vote, vote: { ...vote.vote, validator: ValidatorIndex.of(0) } }]),
      /^In epoch \d: .* in the name of validator 0/,
    );
    t.match(validate([old]), /Node 0 signed a \w+ of epoch \d, and the present one is/);
    t.match(validate([], scenarioOf({ ...FILE, members: { seats: 4, changes: [JOIN] } })), /removes validator 0, which is honest/);
    t.match(
      validate([], scenarioOf({ ...FILE, members: { seats: 4, changes: [LEAVE] } })),
      /includes validator 4, which nobody has requested/,
    );
  },
);

t.test("E1, E13, E14, E23: createAuditor: with members it computes roots and codes itself, whatever all validators agree on", async (t) => {
  const scenario = scenarioOf({
    ...FILE,
    faults: [{ when: { on: "time", atMs: 200 }, action: { type: "crash", validator: 2 }, forMs: 1_000 }],
  });
  const events: TraceEvent[] = [];
  t.equal(runScenario(scenario, { observers: [(event) => events.push(event)] }).violation, undefined);
  const { checked: cluster, genesis, chainId } = createFixture(scenario, "fast");

  function audit(lie: (block: FinalizedBlock) => Partial<FinalizedBlock>): string | undefined {
    const outcomes = createAuditor({ modules, cluster, scenario, genesis, chainId }).find(({ invariant }) => invariant === "outcomes");
    for (const event of events) {
      const reported =
        event.type === "finalized" ? { ...event, blocks: event.blocks.map((block) => ({ ...block, ...lie(block) })) } : event;
      const violation = outcomes?.observe(reported);
      if (violation !== undefined) return violation.detail;
    }
    return undefined;
  }

  const submitted = events.flatMap((event) => (event.type === "submitted" ? [event] : []));
  const kindOf = (hash: string) => submitted.find((each) => each.hash === hash)?.bytes[0];
  const recoded = (kind: number | undefined, change: Partial<TransactionReceipt>) => (block: FinalizedBlock) => ({
    receipts: block.receipts.map((receipt) => (kindOf(receipt.hash) === kind ? { ...receipt, ...change } : receipt)),
  });
  t.match(
    audit(({ header }) => (header.end === undefined ? {} : { stateRoot: header.executedRoot })),
    /state root \w+, predicted/,
  );
  t.match(audit(recoded(TRANSACTION_KINDS.member, { operationCodes: [OPERATION_CODES.keyInUse] })), /got keyInUse, predicted ok/);
  t.match(audit(recoded(undefined, { code: TRANSACTION_CODES.reportVoid })), /got reportVoid, predicted ok/, "the newcomer's answer");
});

t.test("difference: a message of key generation counts or not, and has no other code", async (t) => {
  const hash = "ab".repeat(32) as TransactionHash;
  const height = { block: { transactions: [{ hash }] }, expected: { receipts: [{ code: KEYGEN_CODE, operationCodes: [] }] } };
  const differs = (code: number) =>
    difference(height as unknown as AuditedHeight, [{ hash, code, operationCodes: [] }], describeCode) !== undefined;
  t.same([0, 1, TRANSACTION_CODES.reportVoid].map(differs), [false, false, true]);
});

t.test("V4: bounds: a power cut takes finality back, and the records below it count as open again", async (t) => {
  t.equal(runScenario(checkingFirst(expandEpochSeed(72))).violation, undefined);
});
