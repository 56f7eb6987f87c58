/** Inputs that pass their checksums and contradict themselves. Each is refused in the declared way; the checks of the fuzz targets throw otherwise. */

import { Buffer } from "node:buffer";
import t from "tap";
import { decodeJournalFrame, encodeJournalFrame } from "../../storage/logs/journal_codec.ts";
import { decodeOperation, encodeOperation } from "../../storage/logs/operation_codec.ts";
import { Height } from "../../types/ids.ts";
import { FEE_ACCOUNT } from "../../types/transactions/transaction.ts";
import { stateTargets } from "./state_targets.ts";
import { storeTargets } from "./store_targets.ts";
import type { Sample } from "./target.ts";

t.setTimeout(300_000);

const targets = [...stateTargets(), ...(await storeTargets())];
const samplesOf = (name: string): readonly Sample[] => targets.find((target) => target.name === name)?.samples ?? [];

t.test("openFileStore: the journal names an end before the start of a log, the store is refused", async (t) => {
  const last = samplesOf("store/journal-rehashed").at(-1) as Sample;
  const frame = decodeJournalFrame(last.bytes);
  if (typeof frame === "string") throw new Error("the journal ends with a record");
  const positions = { ...frame.positions, evidence: { ...frame.positions.evidence, segment: 0 } };
  t.equal(await last.check(encodeJournalFrame({ ...frame, positions })), false);
});

t.test("openFileStore: the operation log holds a height that is not final, the store is refused", async (t) => {
  const accepted: boolean[] = [];
  for (const { bytes, check } of samplesOf("store/operations-rehashed")) {
    const entry = decodeOperation(bytes);
    if (entry !== undefined) accepted.push(await check(encodeOperation({ ...entry, height: Height.of(1_000) })));
  }
  t.ok(accepted.includes(false));
});

t.test("L12: restore: a state that reaches its root and lacks the fee account is refused", async (t) => {
  const [accounts] = samplesOf("snapshot/page-rehashed") as [Sample];
  t.equal(await accounts.check(accounts.bytes), true);
  // The last byte of its id changes, which keeps the accounts in their order.
  const at = Buffer.from(accounts.bytes).indexOf(FEE_ACCOUNT, 0, "hex") + 31;
  t.equal(await accounts.check(accounts.bytes.with(at, 0x55)), false);
});
