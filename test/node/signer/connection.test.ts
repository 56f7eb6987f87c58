/** A signer and its nodes' clients over loopback, in one process. */

import { once } from "node:events";
import { createServer, connect as dial } from "node:net";
import t from "tap";
import { hashHeader, validatorSetContext } from "../../../crypto/hashes.ts";
import { noiseKeyPairOf, openNoise } from "../../../crypto/noise.ts";
import { parseHostPort } from "../../../node/signer/channel.ts";
import { askHandover } from "../../../node/signer/client.ts";
import { UNFINISHED_MAX } from "../../../node/signer/listener.ts";
import { RecordFile, readRecord } from "../../../node/signer/record.ts";
import { prologueOf } from "../../../node/signer/wire.ts";
import { hookFiles } from "../../../storage/files/files.ts";
import { createRealFiles } from "../../../storage/files/real_files.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import { emptySafetyRecord } from "../../../types/votes/safety_record.ts";
import { voteSigningBytes } from "../../../types/votes/signing.ts";
import { Signers } from "../../../types/votes/validator_set.ts";
import { B, ballotOf, proposal, REPORT, STORE, vote } from "../../engine/signer/fixture.ts";
import { REQUESTS } from "../../engine/signer/samples.ts";
import { NO_SOURCES, openIdleSockets } from "../../support/idle_sockets.ts";
import { createPrng } from "../../support/prng.ts";
import { bls, CHAIN_ID, connect, DOMAIN, folderOf, KEYS, start, until, VALIDATOR } from "./support.ts";

t.setTimeout(240_000);

/** A connection to the test's own signer that sends these bytes, and reads whatever comes. */
function sendRaw(t, address: string, bytes: Uint8Array) {
  const socket = dial(parseHostPort(address), () => socket.write(bytes));
  socket.on("error", () => undefined).resume();
  t.teardown(() => socket.destroy());
  return socket;
}

t.test("RS7, RS8, RS11, RS12: a holder signs; after a refused vote the standby gets the lease, with the record", async (t) => {
  const { folder, accessOf, nodeKeys } = await folderOf(t);
  t.same([nodeKeys[0].nodeSeed, nodeKeys[1].ed25519PublicKey], [KEYS.nodeSeed, VALIDATOR.ed25519PublicKey]);
  const { address } = await start(t, folder);
  const first = connect(t, accessOf(address));
  t.same(await first.client.sign(vote("vote", 7)), { ok: false, refusal: "noLease" });
  await first.becomes("holder");
  const second = connect(t, accessOf(address, 1));
  await second.becomes("standby");
  const { signature } = await first.client.sign(vote("vote", 7));
  t.ok(bls.verify(VALIDATOR.blsPublicKey, voteSigningBytes(DOMAIN, ballotOf("vote", 7)), signature));
  t.match(await first.client.sign({ ...REQUESTS.handshake, session: new Uint8Array(1) }), { refusal: "malformed" });
  const handshakes = Array.from({ length: 200 }, () => first.client.sign(REQUESTS.handshake));
  t.ok((await first.client.sign(proposal(8))).ok, "handshakes have a budget of their own");
  t.same(new Set((await Promise.all(handshakes)).map(({ refusal }) => refusal)), new Set([undefined, "busy"]));
  t.match(await first.client.sign(vote("vote", 7, { blockHash: B })), { refusal: "conflict" });
  await second.becomes("holder");
  t.match([first.seen.losses, first.client.state], [[/conflict/], { type: "standby" }]);
  t.match(second.seen.grants, [{ lease: 2, records: [{ view: 7 }, { view: 8 }] }]);

  t.equal(await askHandover(accessOf(address, 0)), "notHolder");
  await until(() => first.client.state.status.holder === "second");
  const outcome = askHandover(accessOf(address, 1));
  await until(() => second.seen.releasesAsked === 1);
  second.client.release();
  t.equal(await outcome, "done");
  await first.becomes("holder");
});

t.test("RS3, RS9: a failed sync ends the signer without an answer, and the client goes on by itself after its restart", async (t) => {
  const { folder, accessOf } = await folderOf(t);
  let isFailing = false;
  const files = hookFiles(createRealFiles(), (_, label) => {
    if (isFailing && label === "after sync journal") throw new Error("the disk is gone");
  });
  const server = await start(t, folder, { files });
  await t.rejects(start(t, folder), { code: "environment", message: /another process holds/ });
  const { client, becomes } = connect(t, accessOf(server.address));
  await becomes("holder");
  isFailing = true;
  t.same(await client.sign(vote("vote", 7)), { ok: false, refusal: "noLease" });
  t.match(await server.failure, { code: "environment", message: /the disk is gone/ });
  server.close();
  await start(t, folder, { config: { listen: server.address } });
  await becomes("holder");
  t.match(await client.sign(vote("vote", 7, { blockHash: B })), { refusal: "conflict" });
});

t.test("RS4, RS12: a client shows a signer the end of its epoch, and takes a grant of several frames", async (t) => {
  const { folder, accessOf } = await folderOf(t);
  const place = { files: createRealFiles(), folder };
  const file = RecordFile.open(place, {});
  file.save(Array.from({ length: 600 }, (_, at) => ({ type: "record", record: { ...emptySafetyRecord(0, at + 1), hasTimedOut: true } })));
  file.close();
  const next = validatorSetContext({ epoch: 1, validators: [{ ...VALIDATOR, seat: { member: B, store: STORE } }] });
  const closing = proposal(9, { end: { nextSetHash: next.hash, closingHash: ZERO_HASH } }).header;
  const ballot = ballotOf("commit", 9, { blockHash: hashHeader(closing) });
  const certificate = { ballot, signers: Signers.of([0]), signature: bls.sign(KEYS.blsSecretKey, voteSigningBytes(DOMAIN, ballot)) };
  const report = { ...REPORT };
  const boundary = () => ({ closing, tail: undefined, nextSet: next.set, certificate });
  const { client, seen, becomes } = connect(t, accessOf((await start(t, folder)).address), { report: () => report, boundary });
  await becomes("holder");
  t.equal(seen.grants[0].records.length, 600);
  report.epoch = 1;
  client.release();
  await becomes("holder");
  t.match([seen.grants[1], readRecord(place).record.state.position], [{ epoch: 1 }, { floor: 9 }]);
});

t.test("RS7: bad bytes, silent connections, strangers and replays neither end the signer nor cost a node its lease", async (t) => {
  const { folder, accessOf } = await folderOf(t);
  const { address } = await start(t, folder);
  const access = accessOf(address);
  const first = connect(t, access);
  await first.becomes("holder");
  const random = createPrng(1);
  const framed = (bytes: Uint8Array) => Uint8Array.of(bytes.length >> 8, bytes.length & 0xff, ...bytes);
  const [own, ephemeral] = [access.linkSecret, random.bytes(32)].map(noiseKeyPairOf);
  const replayed = framed(openNoise({ prologue: prologueOf(CHAIN_ID), own, ephemeral, remoteKey: access.signerKey }).message);
  const replay = sendRaw(t, address, replayed);
  await once(replay, "data");
  replay.write(framed(random.bytes(40)));
  const bad = [
    random.bytes(5_000),
    Buffer.from("GET / HTTP/1.1\r\n\r\n"),
    framed(random.bytes(96)),
    framed(new Uint8Array(96)),
    framed([]),
  ];
  const refused = [replay, ...bad.map((bytes) => sendRaw(t, address, bytes))];
  await until(() => refused.every(({ destroyed }) => destroyed));
  for (const change of [{ linkSecret: random.bytes(32) }, { chainId: B }, { signerKey: own.publicKey }]) {
    const { client } = connect(t, { ...access, ...change });
    await until(() => /does not list this node/.test(client.state.reason));
    await client.close();
  }
  const silent = Array.from({ length: 2 * UNFINISHED_MAX }, (_, index) => sendRaw(t, address, replayed.subarray(0, index % 50)));
  await until(() => silent.filter(({ destroyed }) => destroyed).length >= UNFINISHED_MAX);
  await connect(t, accessOf(address, 1)).becomes("standby");
  t.ok((await first.client.sign(vote("vote", 7))).ok);
  await until(() => silent.every(({ destroyed }) => destroyed));
  t.same([first.seen.grants.length, first.seen.losses], [1, []]);
});

t.test("RS7: idle sockets, each from another address, fill the places, and a node's first dial still gets in", async (t) => {
  const { folder, accessOf } = await folderOf(t);
  const { address } = await start(t, folder);
  const sources = Array.from({ length: UNFINISHED_MAX }, (_, index) => index + 2);
  if ((await openIdleSockets(t, parseHostPort(address).port, sources)) === undefined) return void t.pass("sources", NO_SOURCES);
  t.equal(await askHandover(accessOf(address)), "notHolder");
});

t.test("RS11: a holder whose reports are not confirmed gives the lease up by itself", async (t) => {
  const { folder, accessOf } = await folderOf(t, 1_000);
  const signer = parseHostPort((await start(t, folder)).address);
  let isCut = false;
  const proxy = createServer((near) => {
    const far = dial(signer);
    for (const socket of [near, far]) t.teardown(() => socket.destroy());
    near.on("error", () => undefined).pipe(far);
    far.on("error", () => undefined).on("data", (bytes) => isCut || near.write(bytes));
  }).listen(0, "127.0.0.1");
  t.teardown(() => void proxy.close());
  await once(proxy, "listening");
  const { client, seen, becomes } = connect(t, accessOf(`127.0.0.1:${proxy.address().port}`));
  await becomes("holder");
  isCut = true;
  t.same(await client.sign(vote("vote", 7)), { ok: false, refusal: "noLease" });
  t.match(seen.losses.at(-1), /no report was confirmed for 800 ms/);
});
