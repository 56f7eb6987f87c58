/** The operator's ways out of a stop, on a signer's folder. */

import { once } from "node:events";
import { createServer } from "node:http";
import t from "tap";
import { exportValidator } from "../../../node/signer/export.ts";
import { RecordFile, readRecord } from "../../../node/signer/record.ts";
import { dismissStop, readChainPosition, resumeSigner } from "../../../node/signer/resume.ts";
import { createRealFiles } from "../../../storage/files/real_files.ts";
import { emptySafetyRecord } from "../../../types/votes/safety_record.ts";
import { CHAIN_ID, folderOf } from "./support.ts";

const RECORDS = [{ ...emptySafetyRecord(0, 20), hasTimedOut: true }];

async function signerWith(t, position = {}) {
  const common = { files: createRealFiles(), folder: (await folderOf(t)).folder, acceptMissingCounter: false, warn: () => undefined };
  const state = () => readRecord(common).record.state;
  const file = RecordFile.open(common, common);
  file.replace({ state: { position: { ...state().position, ...position }, records: RECORDS } });
  file.close();
  return { common, state };
}

t.test("RS6: a mistyped position is replaced only with --correct, and never by one below the anchor", async (t) => {
  const { common, state } = await signerWith(t, { stop: { kind: "store", view: 0 }, anchor: 16 });
  const meant = { ...common, epoch: 12, view: 480_211 };
  await t.rejects(resumeSigner({ ...meant, isCorrection: true }), /never resumed/);
  await resumeSigner({ ...common, epoch: 21, view: 4_802_110 });
  await t.rejects(resumeSigner(meant), /add --correct/);
  await t.rejects(resumeSigner({ ...meant, view: 15, isCorrection: true }), /that position is old/);
  await resumeSigner({ ...meant, isCorrection: true });
  t.same([state().position.resumedAbove, state().records], [{ epoch: 12, view: 480_277 }, RECORDS]);
});

t.test("RS18: a node's stop is dismissed with all else kept, and that of a lost record is not", async (t) => {
  const { common, state } = await signerWith(t, { stop: { kind: "vote", view: 3 }, resumedAbove: { epoch: 0, view: 2 } });
  const { position } = state();
  await dismissStop(common);
  t.same(state(), { position: { ...position, stop: undefined }, records: RECORDS });
  await t.rejects(dismissStop((await signerWith(t, { stop: { kind: "store", view: 0 } })).common), { code: "safety" });
});

t.test("RS6: the position is the highest of the named nodes, which must all be in step on this chain", async (t) => {
  const { common } = await signerWith(t);
  const low = { chainId: CHAIN_ID, epoch: 1, view: 70, isCatchingUp: false, waitingFor: "idle" };
  const statuses = { low, high: { ...low, view: 90 }, other: { ...low, chainId: "00" }, behind: { ...low, isCatchingUp: true } };
  const server = createServer(({ url }, response) => response.end(JSON.stringify(statuses[url.split("/")[1]])));
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close());
  const urlOf = (name: string) => `127.0.0.1:${server.address().port}/${name}`;
  const read = (second: string) => readChainPosition(common, [urlOf("low"), urlOf(second)]);
  t.same(await read("high"), { epoch: 1, view: 90 });
  await t.rejects(read("other"), /no status of the signer's chain/);
  await t.rejects(read("behind"), /catching up/);
  await t.rejects(read("empty"), /cannot be read/);
});

t.test("RS15: a record that is ahead of the chain is not retired", async (t) => {
  await t.rejects(exportValidator((await signerWith(t, { anchor: 18 })).common), /view 20 signed/);
  t.match(await exportValidator((await signerWith(t, { anchor: 19 })).common), { result: { phase: "retired" } });
});
