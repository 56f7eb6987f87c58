/** TV10 on a real ledger, whose proofs take the place of a validator's. */

import t from "tap";
import { accountProofCodec, decodeAccountRecord } from "../../../ledger/proofs/account_proof.ts";
import { ACCOUNT } from "../../../ledger/tables/record_layout.ts";
import { checkSupply } from "../../../testnet/verdict/supply.ts";
import { ALICE, account, BOB, FEE_ASSET, LedgerFixture, operation, transfer } from "../../ledger/ledger_fixture.ts";

/** Its money has also gone to an account, and to an asset, that genesis does not have. */
function ledgerAfterTransfers() {
  const fixture = new LedgerFixture();
  const stranger = account("stranger");
  const operations = [
    transfer(BOB, 1n),
    operation("openAccount", { account: stranger, asset: FEE_ASSET }),
    transfer(stranger, 7n),
    operation("registerAsset", { asset: 2 ** 32 - 1 }),
  ];
  fixture.ledger.execute(fixture.block({ payloads: [fixture.payload(ALICE, operations)] }));
  return { fixture, prove: async (key) => ({ ...fixture.ledger.query("accountProof", key), height: 1 }) };
}

t.test("TV10: the accounts hold what was issued, also those that only the chain knows", async (t) => {
  const { prove } = ledgerAfterTransfers();
  t.match(await checkSupply({ prove, height: 1 }), { name: "supply", outcome: "held", count: 7 });
});

t.test("TV10: money that one account lacks is a violation", async (t) => {
  const { prove } = ledgerAfterTransfers();
  async function robbed(key) {
    const { value } = accountProofCodec.decode((await prove(key)).proof);
    for (const { record } of value.records) if (record[4 * ACCOUNT.creditsPosted] === 7) record[4 * ACCOUNT.creditsPosted] = 4;
    return { proof: accountProofCodec.encode(value), height: 1 };
  }
  t.match(await checkSupply({ prove: robbed, height: 1 }), { outcome: "violated", kind: "safety", detail: /of asset 7 .* 3 are lost/ });
});

t.test("TV10: a busy validator is asked again, and an old state leaves the check unchecked", async (t) => {
  const { prove } = ledgerAfterTransfers();
  const busy = (key, attempt) => (attempt === 0 ? Promise.reject(new Error("busy")) : prove(key));
  t.match(await checkSupply({ prove: busy, height: 1, pauseMs: 0 }), { outcome: "held" });
  t.match(await checkSupply({ prove, height: 2, pauseMs: 0 }), {
    outcome: "unchecked",
    isRequired: true,
    detail: /height 1, and not of 2/,
  });
});

t.test("TV10: money that moves during each reading is no violation", async (t) => {
  const { fixture, prove } = ledgerAfterTransfers();
  // A block before each proof, so that every reading has the same difference.
  async function paying(key) {
    fixture.ledger.execute(fixture.block({ payloads: [fixture.payload(ALICE, [transfer(BOB, 2n)])] }));
    return { ...(await prove(key)), height: fixture.ledger.height };
  }
  t.match(await checkSupply({ prove: paying, height: 1 }), { outcome: "unchecked", isRequired: true, detail: /money moved/ });
});

t.test("TV10: blocks that change no account leave the reading one of a single state", async (t) => {
  const { fixture, prove } = ledgerAfterTransfers();
  async function moving(key) {
    fixture.ledger.execute(fixture.block({ payloads: [] }));
    return { ...(await prove(key)), height: fixture.ledger.height };
  }
  t.match(await checkSupply({ prove: moving, height: 1 }), { outcome: "held" });
  // The proofs keep their table root, and the walk ends before the stranger's money.
  async function hiding(key) {
    const { proof, height } = await moving(key);
    const { value } = accountProofCodec.decode(proof);
    const records = value.records.filter(({ record }) => decodeAccountRecord(record).account !== account("stranger"));
    return { proof: accountProofCodec.encode({ ...value, records }), height };
  }
  t.match(await checkSupply({ prove: hiding, height: 1 }), { outcome: "violated" });
});
