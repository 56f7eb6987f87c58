/** The blocks of a signer's votes, in its files and on its connections. */

import { EventEmitter } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { BlockFiles, readBlocks } from "../../../node/signer/block_files.ts";
import { Channel } from "../../../node/signer/channel.ts";
import { readToSigner, sendToSigner } from "../../../node/signer/wire.ts";
import { hookFiles } from "../../../storage/files/files.ts";
import { createRealFiles } from "../../../storage/files/real_files.ts";
import { BLOCK_BYTES_MAX } from "../../../types/blocks/block.ts";
import { A, B, OTHER_STORE, REPORT, STORE, vote } from "../../engine/signer/fixture.ts";
import { baseOf, connect, folderOf, start, until } from "./support.ts";

const MIB = 2 ** 20;
const bytesOf = (length: number): Uint8Array => new Uint8Array(Buffer.alloc(length, "a pattern of 23 letters"));
const blockOf = (view: number, length = 100) => ({ epoch: 0, view, height: view, blockHash: A, bytes: new Uint8Array(length).fill(view) });
const placeOf = async (t) => ({ files: createRealFiles(), directory: await baseOf(t), token: STORE });
const viewsOf = (place): number[] => readBlocks(place).map(({ view }) => view);

t.test("RS19: blocks are read back in order, up to a torn one, and never by another record", async (t) => {
  const place = await placeOf(t);
  for (const views of [[1, 2, 3], [4]]) {
    const { files } = BlockFiles.open(place);
    files.save(views.map((view) => blockOf(view)));
    files.close();
  }
  t.same(readBlocks(place), [blockOf(1), blockOf(2), blockOf(3), blockOf(4)]);
  t.same(viewsOf({ ...place, token: OTHER_STORE }), []);
  const path = join(place.directory, "blocks-0");
  const intact = readFileSync(path);
  writeFileSync(path, intact.with(intact.lastIndexOf(3), 0));
  t.same(viewsOf(place), [1, 2, 4]);
});

t.test("RS20: a file is written over once all its blocks are dropped, and what is left in it does not come back", async (t) => {
  const place = await placeOf(t);
  const { files } = BlockFiles.open(place);
  t.teardown(() => files.close());
  for (let view = 1; view <= 7; view++) {
    files.save([blockOf(view, 6 * MIB)]);
    if (view > 2) files.drop(1);
  }
  t.same(viewsOf(place), [5, 6, 7]);
  t.equal(readdirSync(place.directory).filter((name) => name.startsWith("blocks")).length, 2);
});

/** Two channels without encryption. The sender's socket sends nothing until `drain`. */
function slowPair(pieceBytes = MIB) {
  const waiting = [];
  const seen = [];
  const socketOf = () => Object.assign(new EventEmitter(), { writableLength: 0, setNoDelay() {}, destroy() {} });
  const [near, far] = [socketOf(), socketOf()];
  near.write = (bytes) => {
    near.writableLength += bytes.length;
    waiting.push(bytes);
  };
  const handlers = { onMessage: (message) => seen.push(readToSigner(message)), onClosed: (reason) => seen.push(reason) };
  const [sender] = [near, far].map((socket) => {
    const channel = new Channel(socket, { messageBytesMax: 1_000, ...handlers });
    channel.secure({ encrypt: (bytes) => bytes, decrypt: (bytes) => bytes });
    return channel;
  });
  function drain(): void {
    while (near.writableLength > 0) {
      const bytes = Buffer.concat(waiting.splice(0));
      for (let at = 0; at < bytes.length; at += pieceBytes) far.emit("data", bytes.subarray(at, at + pieceBytes));
      Object.assign(near, { writableLength: 0 }).emit("drain");
    }
  }
  return { seen, drain, send: (message) => sendToSigner(sender, message) };
}

t.test("RS19: a report overtakes a block, nothing else does, and a block that is too long ends the connection", async (t) => {
  const { seen, drain, send } = slowPair();
  const signing = (block) => ({ type: "sign", id: 1, lease: 1, request: { ...vote("vote", 7), block } });
  for (const message of [signing(bytesOf(MIB)), { type: "release", lease: 1 }, { type: "report", id: 2, report: REPORT }]) send(message);
  drain();
  t.same(
    seen.map(({ type }) => type),
    ["report", "sign", "release"],
  );
  send(signing(bytesOf(BLOCK_BYTES_MAX + 65_536)));
  drain();
  t.same(seen.slice(3), ["a block is too long"]);
});

t.test("RS7: frames that wait in the socket and arrive in any pieces give the same messages, which later ones leave intact", async (t) => {
  const blocks = [70_000, 5, 200_000, 70_000].map((length, index) => new Uint8Array(length).fill(index + 1));
  for (const pieceBytes of [7, 65_520, MIB]) {
    const { seen, drain, send } = slowPair(pieceBytes);
    for (const [id, block] of blocks.entries()) send({ type: "sign", id, lease: 1, request: { ...vote("vote", 7), block } });
    drain();
    t.same(
      seen.map(({ id, request }) => [id, Buffer.compare(request.block, blocks[id])]),
      blocks.map((_, id) => [id, 0]),
    );
  }
});

t.test("RS19: the largest block is synced before its vote's record, and reaches the standby after the signer's restart", async (t) => {
  const { folder, accessOf } = await folderOf(t);
  const syncs = [];
  const files = hookFiles(createRealFiles(), (_, label) => /^(after sync|before write) (blocks|journal)/.test(label) && syncs.push(label));
  const server = await start(t, folder, { files });
  const first = connect(t, accessOf(server.address));
  await first.becomes("holder");
  const block = bytesOf(BLOCK_BYTES_MAX);
  t.ok((await first.client.sign({ ...vote("fastVote", 7), block })).ok);
  t.same(syncs.slice(-3), ["after sync blocks-0", "before write journal", "after sync journal"]);
  await first.client.close();
  server.close();

  const fetched = [];
  const second = connect(t, accessOf((await start(t, folder)).address, 1), { onFetched: (...answer) => fetched.push(answer) });
  await second.becomes("holder");
  t.same(second.seen.grants[0].blocks, [{ epoch: 0, view: 7, height: 1, blockHash: A }]);
  for (const blockHash of [A, B]) second.client.fetch(blockHash);
  await until(() => fetched.length === 2);
  t.same([fetched[0][0], Buffer.compare(fetched[0][1], block), fetched[1]], [A, 0, [B, undefined]]);
});
