/** E38: a node whose members are configured otherwise than the others' notices it at the switch, and not before. */

import t from "tap";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { createLedger, type Ledger } from "../../../ledger/ledger.ts";
import { GENESIS_TIME_MS, testGenesis } from "../../../test/ledger/ledger_fixture.ts";
import { STATES } from "../../../test/support/modules.ts";
import { Height, TimestampMs } from "../../../types/ids.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../../types/members/members.ts";
import { setUpdateOf } from "../../members/test/member_rows.ts";
import type { MembersSwitch } from "../members_switch.ts";

const genesis = testGenesis({});
const SUITES = { bls: { verify: () => false, verifyPossession: () => false }, verifyEd25519: () => false };
const AGREED = { fromHeight: 3, parameters: DEFAULT_MEMBERS_PARAMETERS };
const MISTAKES = {
  "no members": undefined,
  "a later height": { ...AGREED, fromHeight: 4 },
  "another figure": { ...AGREED, parameters: { ...AGREED.parameters, voiceMs: 1 } },
};

function ledgerAt(last: number, members: MembersSwitch | undefined): Ledger {
  const ledger = createLedger({ genesis, modules: STATES, chainId: chainIdOf(genesis), switches: { members }, backends: SUITES });
  for (let height = 1; height <= last; height++) {
    const update =
      members !== undefined && height >= members.fromHeight
        ? { epoch: { digest: new Uint8Array(32).fill(9), seats: setUpdateOf(genesis) } }
        : {};
    const place = { height: Height.of(height), timeMs: TimestampMs.of(GENESIS_TIME_MS + height) };
    ledger.execute({ ...place, ...update, rules: genesis.parameters.rules, transactions: [], opened: [] });
  }
  return ledger;
}

for (const [what, mistake] of Object.entries(MISTAKES)) {
  t.test(`E38: createLedger: ${what}, the same state before the switch and another one from there on`, async (t) => {
    t.equal(ledgerAt(2, mistake).root, ledgerAt(2, AGREED).root);
    t.ok(ledgerAt(0, AGREED).restore(ledgerAt(2, mistake).snapshot()));
    t.not(ledgerAt(3, mistake).root, ledgerAt(3, AGREED).root);
    t.notOk(ledgerAt(0, mistake).restore(ledgerAt(5, AGREED).snapshot()));
    t.notOk(ledgerAt(0, AGREED).restore(ledgerAt(5, mistake).snapshot()));
  });
}
