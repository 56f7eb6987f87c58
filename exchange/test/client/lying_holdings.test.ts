/** CL64: a change of keys behind a node that hides what the account has in other modules. */

import t from "tap";
import { rekey, rollup, testnetAccount } from "../../../client/index.ts";
import { state as rekeyState } from "../../../modules/rekey/state/index.ts";
import { keyEntriesOf } from "../../client/rekey/holdings.ts";
import { hidden } from "../../modules/hidden/api.ts";
import { AUCTION_POOL, PARAMETERS as HIDDEN, HiddenFixture } from "../../modules/hidden/sim/fixture.ts";
import { stateWithTokens } from "../../modules/hidden/sim/tokens.ts";
import { idOf, USD } from "../../modules/margin/test/margin_fixture.ts";
import { state as programsState } from "../../modules/programs/state/index.ts";
import { state as rollupsState } from "../../modules/rollups/state/index.ts";
import { CODE } from "../../modules/rollups/test/fixture.ts";
import { validity } from "../../modules/validity/api.ts";
import { state as validityState } from "../../modules/validity/state/index.ts";
import { PARAMETERS as VALIDITY } from "../../modules/validity/test/fixture.ts";
import { encodeKeys } from "../../types/venue/announcement.ts";
import { changing, OPEN, openLab } from "./lying_lab.ts";

t.setTimeout(300_000);

const [OWN, NEW_SEED] = [testnetAccount(1).id, "5a".repeat(32)];
const REKEY = { state: rekeyState, parameters: {} };
const TRUSTING = { chainId: undefined };
const denying = (json) => Object.assign(json, { value: null });

/** Each set of lies fools a client that trusts its node, and no client that proves. */
async function checkRefused(t, behind, { message, lies }) {
  for (const [name, lie] of Object.entries(lies)) {
    t.notOk(await behind(lie, TRUSTING).client.use(rekey).rekey.hasPrivateAccounts(), `${name}: the lie works without proofs`);
    const { client, paths } = behind(lie);
    await t.rejects(client.use(rekey).rekey.change({ to: NEW_SEED }, OPEN), { reason: "oldKeyNeeded", message }, name);
    t.notOk(paths.includes("POST"));
  }
}

t.test("CL64: no node hides an account of private transfers", async (t) => {
  const signers = { keys: encodeKeys([idOf("venue"), OWN].sort()), threshold: 1, guardian: OWN, delayMs: 0 };
  const { honest, behind } = await openLab(t, { signers, later: [REKEY, { state: validityState, parameters: VALIDITY }] });
  const { operations } = honest.use(validity).validity;
  await honest.send([operations.create({ asset: USD, operator: OWN, shape: "small" })], OPEN);
  t.notOk(await behind({}).client.use(rekey).rekey.hasPrivateAccounts(), "its absence is proven");
  await honest.send([operations.open({ rollup: 1, tag: "00".repeat(32), keyNonce: 1n })], OPEN);
  const lies = { rollup: { "validity/tables/rollups.*": denying }, account: { "validity/tables/owners.*": denying } };
  await checkRefused(t, behind, { message: /private rollup 1/, lies });
  const unlisted = { "v1/modules": (list) => Object.assign(list, { modules: list.modules.filter(({ name }) => name !== validity.name) }) };
  await t.rejects(behind(unlisted).client.use(rekey).rekey.hasPrivateAccounts(), { reason: "behind" }, "the genesis has the module");
});

t.test("CL64: no node hides a hidden account", async (t) => {
  const { honest, behind, fixture } = await openLab(t, { later: [REKEY, { state: stateWithTokens, parameters: HIDDEN }] });
  const other = new HiddenFixture();
  const { block } = fixture;
  fixture.block = (...given) => ({ ...block.apply(fixture, given), keySharing: other.sharing });
  fixture.run();
  fixture.run();
  await honest.send([honest.use(hidden).hidden.operations.deposit(other.owner("alice", AUCTION_POOL).deposit("cash", 1e6))], OPEN);
  const lies = { pool: { "hidden/tables/pools.*": denying }, account: { "hidden/tables/accounts.*": denying } };
  await checkRefused(t, behind, { message: /hidden pool 1/, lies });
});

const ROLLUPS = [
  { state: programsState, parameters: { deposit: 1n, byteDeposit: 1n, cellDeposit: 1n, isOpen: true, deployers: new Uint8Array(0) } },
  { state: rollupsState, parameters: { bondMin: 1_000_000n, periodMsMin: 1_000, recordFee: 1n, gasFee: 1n } },
];
const madeUp = (page) => {
  page.events = Array.from({ length: 40 }, (_, at) => ({ ...page.events[0], fields: { ...page.events[0].fields, rollup: 100 + at } }));
};
const ROLLUP_LIES = {
  "denies them": { "rollups/tables/rollups.*": denying, "rollups/queries/status": changing("rollups", { rollups: 0 }) },
  "makes up others": { "events/queued": madeUp },
  "understates the revision": { "v1/modules": changing("name", ({ name }) => (name === "revision" ? { version: 2 } : {})) },
};

for (const [name, lies] of Object.entries(ROLLUP_LIES)) {
  t.test(`CL64: the new key goes to the true rollups behind a node that ${name}`, async (t) => {
    const { honest, behind, clientOf } = await openLab(t, { later: [REKEY, ...ROLLUPS] });
    for (const creator of [honest, clientOf(2)]) await creator.use(rollup).rollup.create({ code: CODE }, OPEN);
    // The lab proves no results, so a whole change could not end.
    const { operations } = await keyEntriesOf(behind(lies).client, {});
    t.same(
      operations.map(({ input }) => input.rollup),
      [1, 2],
    );
  });
}
