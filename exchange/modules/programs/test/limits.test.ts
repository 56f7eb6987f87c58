/** What revision 1 changes for programs: reserved places, and the work of uploads and timers. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { accountAt, openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { NATIVE_ROUTINES } from "../../../../test/support/native_routines.ts";
import { toHex } from "../../../../types/bytes.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { encodeDeployers, programs } from "../api.ts";
import { programsModel } from "../sim/model.ts";
import { creationOf, installOf, uploadsOf } from "../sim/operations.ts";
import { state } from "../state/index.ts";
import { assemble } from "../vm/assembler.ts";
import { CODES_MAX, RESERVED_PLACES, UPLOADS_MAX } from "../wire/limits.ts";

const PARAMETERS = { deposit: 0n, byteDeposit: 0n, cellDeposit: 0n, isOpen: true, deployers: encodeDeployers([accountAt(0)]) };
const codeOf = (number) => assemble(`func run export\n i32.const ${number}; drop\n end_func`);
const idOf = (number) => toHex(new Uint8Array(new Uint32Array(8).fill(number + 1).buffer));

/** `fill` writes to the module's tables when it is activated. "listed" is the plan's deployer. */
function openChain({ implementation = state, revision, fill = () => {} } = {}) {
  function create(context) {
    const handlers = implementation.create(context);
    function activate() {
      handlers.activate();
      fill(context.tables);
    }
    // The filled rows have no code to prepare.
    return { ...handlers, activate, rebuild: undefined };
  }
  const own = { state: { ...implementation, create }, parameters: PARAMETERS };
  const chain = openModuleChain([own], { ...NATIVE_ROUTINES, revision });
  chain.account("listed");
  return chain;
}

function deploy(chain, name, code) {
  chain.advance(1_000);
  return [...uploadsOf(code), installOf(code)].map((slots) => chain.send(name, slots)).find((result) => result !== "ok") ?? "ok";
}

t.test("VM15, RW7: the last places for codes and for uploads are for listed accounts", async (t) => {
  const row = { number: 2 ** 31, size: 0, deposit: 0n };
  const fillCodes = ({ codes }) => {
    for (let at = 1; at < CODES_MAX - RESERVED_PLACES; at++) codes.put({ hash: idOf(at) }, { ...row, owner: idOf(0) });
  };
  const fillUploads = ({ uploads }) => {
    for (let at = 1; at < UPLOADS_MAX - RESERVED_PLACES; at++) uploads.put({ owner: idOf(at) }, row);
  };
  for (const implementation of [state, programsModel])
    for (const revision of [0, LATEST_REVISION]) {
      const refusal = revision > 0 ? "notDeployer" : "ok";
      const codes = openChain({ implementation, revision, fill: fillCodes });
      t.same(
        ["a", "b", "listed"].map((name, at) => deploy(codes, name, codeOf(at))),
        ["ok", refusal, "ok"],
      );
      const uploads = openChain({ implementation, revision, fill: fillUploads });
      t.same(
        ["a", "b", "listed", "a"].map((name) => uploads.send(name, uploadsOf(codeOf(0))[0])),
        ["ok", refusal, "ok", "ok"],
      );
    }
});

t.test("VM16: discarding an upload counts by its size, also when it is taken back, and the gas covers the worst case", async (t) => {
  const chain = openChain();
  const workOf = (slots) => [chain.send("a", slots), chain.ledger.query("work").transactions[0]];
  const piece = (kib) => slotsOf(programs, "upload", { offset: 0, bytes: new Uint8Array(1_024 * kib) });
  const fill = () => uploadsOf(new Uint8Array(65_536)).map((slots) => chain.send("a", slots));
  t.same(fill(), ["ok", "ok"]);
  const failing = slotsOf(programs, "upload", { offset: 1, bytes: Uint8Array.of(1) });
  t.same(workOf([...piece(0).map((slot) => ({ ...slot, flags: 1 })), ...failing]), ["linkedOperationFailed", 64 * 12]);
  t.same(workOf(installOf(codeOf(0))), ["wrongHash", 64 * 24]);
  for (const kib of [6, 7, 32]) t.same([...fill(), ...workOf(piece(kib))], ["ok", "ok", "ok", 64 * 12 + 32 * kib]);
});

t.test("VM16: timers stop at the hooks' work, and none is lost", async (t) => {
  const code = assemble(`
    import setTimer
    func init export
      i64.const 0; i32.const 21000; call setTimer; drop
    end_func
    func onTimer export
    end_func`);
  for (const implementation of [state, programsModel]) {
    const chain = openChain({ implementation });
    t.equal(deploy(chain, "a", code), "ok");
    chain.advance(1_000);
    chain.send("a", Array.from({ length: 260 }, (_, at) => creationOf(`p${at}`, code, { fuel: 50_000 })).flat());
    const ran = () => {
      chain.advance(1);
      return chain.events.filter(({ name, fields }) => name === "timerRan" && fields.isOk).length;
    };
    t.same([ran(), ran(), ran()], [256, 4, 0]);
  }
});
