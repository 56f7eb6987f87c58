/** Margin's fixture with programs, in which alice has deployed the script program as "script". Gas costs 2 units. */

import { fees } from "../../../../modules/fees/api.ts";
import { state as feesState } from "../../../../modules/fees/state/index.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import type { Layout } from "../../../../types/modules/declaration.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { activeOf, idOf, MarginFixture, USD } from "../../margin/test/margin_fixture.ts";
import { encodeDeployers, programs } from "../api.ts";
import { programIdOf } from "../crypto/program_ids.ts";
import { callOf, creationOf, installOf, uploadsOf } from "../sim/operations.ts";
import { resultsOf, scriptCode } from "../sim/script.ts";
import { state } from "../state/index.ts";

export const GAS_PRICE = 2n;
export const PARAMETERS = {
  deposit: 1_000n,
  byteDeposit: 3n,
  cellDeposit: 70n,
  isOpen: false,
  deployers: encodeDeployers([idOf("alice")]),
};
export const [SCRIPT, ID] = [scriptCode(), programIdOf("script")];

const FEES = {
  ...Object.fromEntries(Object.entries(fees.parameters.fields).map(([name, { kind }]) => [name, kind.type === "text" ? "" : 0])),
  gasFloor: Number(GAS_PRICE),
};

export const scripted = (given, terms = {}) => callOf("script", { input: concatBytes(given), ...terms });

export class ProgramsFixture extends MarginFixture {
  /** `beside` are modules that stand before programs in the list. */
  constructor({ beside = [], parameters = {}, isPlanned = false, revision = LATEST_REVISION } = {}) {
    const own = { state, parameters: isPlanned ? undefined : { ...PARAMETERS, ...parameters } };
    super({ revision, later: [...beside, { state: feesState, parameters: FEES }, own] });
    if (!isPlanned) this.deploy("script", SCRIPT);
  }

  /** Margin's fixture sends its first reports from its constructor. */
  bytesOf(plan) {
    this.feeMax = 10n ** 6n;
    return super.bytesOf(plan);
  }

  deploy(name, code, terms = {}) {
    this.run([], 1_000);
    this.must(...[...uploadsOf(code), installOf(code), creationOf(name, code, terms)].map((slots) => ["alice", slots]));
    this.run([], 1_000);
  }

  get programs() {
    return activeOf(this.ledger, programs);
  }

  balanceOf(account) {
    return this.ledger.query("feeBalance", account.length === 64 ? account : idOf(account));
  }

  /** Runs steps that must not trap, and returns the results of the first three. */
  play(sender, given, terms = {}) {
    const { output } = eventsOf(this.must([sender, scripted(given, terms)])).at(-1);
    return resultsOf(output);
  }

  view(given, terms = {}) {
    const call = { program: ID, method: "run", caller: idOf("bob"), asset: USD, amount: 0n, input: concatBytes(given), ...terms };
    const result = this.programs.query("view", call);
    if (!result.ok) throw new Error(result.message);
    return result.output;
  }

  entries(table) {
    return this.programs.tables[table].list({ limit: 1_000 }).entries;
  }
}

export function eventsOf({ result }) {
  const layouts = Object.values(programs.events) as Layout[];
  const own = (result.moduleEvents ?? []).filter(({ module }) => module === programs.id);
  return own.map(({ event, payload, transaction }) => ({ name: layouts[event].name, transaction, ...layouts[event].decode(payload, 0) }));
}
