/** `sealstone signer` as processes, on the runtime of the test: a new validator's signer from `init` to a signature. */

import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { blobSigningBytes, encodeAnnouncement } from "../../../exchange/modules/blobs/wire/announcement.ts";
import { writeKeyFile } from "../../../node/config/key_store.ts";
import { readNodeKeyFile } from "../../../node/signer/node_keys.ts";
import { fromHex } from "../../../types/bytes.ts";
import { A, vote } from "../../engine/signer/fixture.ts";
import { runSignerScript } from "../validator_script.ts";
import { baseOf, bls, CHAIN_ID, connect, KEYS, PASSPHRASE, VALIDATOR } from "./support.ts";

t.setTimeout(600_000);

t.test("RS1, RS5: a new signer signs a vote and a blob's receipt, and does not start without its record", async (t) => {
  const base = await baseOf(t);
  const [folder, nodeKeyFile] = [join(base, "signer"), join(base, "node.key")];
  const resultOf = async (...args: readonly string[]) => {
    const { output, errors } = await runSignerScript([...args, "--json"]);
    return JSON.parse(output || JSON.stringify({ errors }));
  };
  mkdirSync(folder);
  await writeKeyFile(join(folder, "validator.key"), KEYS, PASSPHRASE, { cost: 10 });
  const options = ["--genesis", join(base, "genesis.json"), "--listen", "127.0.0.1:0", "--counter-file", join(base, "disk", "counter")];
  const { store } = await resultOf("init", folder, ...options, "--never-signed");
  const { signer } = await resultOf("add-node", folder, "--name", "first", "--out", nodeKeyFile);
  const { linkSecret } = await readNodeKeyFile(nodeKeyFile, PASSPHRASE);
  const ended = await runSignerScript(["run", folder, "--json"], async (line, stop) => {
    const access = { chainId: CHAIN_ID, address: JSON.parse(line).address, signerKey: fromHex(signer.key), linkSecret };
    const { client, becomes } = connect(t, access);
    await becomes("holder");
    const blob = { number: 1, name: "a", sender: A, root: A, size: 5, pieces: 4, epoch: 0, validators: A };
    const { signature } = await client.sign({ kind: "blob", announcement: encodeAnnouncement(blob) });
    t.ok(bls.verify(VALIDATOR.blsPublicKey, blobSigningBytes(CHAIN_ID, blob), signature));
    t.match(await client.sign({ kind: "blob", announcement: fromHex(A) }), { refusal: "malformed" });
    t.ok((await client.sign(vote("vote", 3))).ok);
    t.match(await resultOf("status", folder), { store, signedView: 3, phase: "active", nodes: [{ name: "first" }] });
    t.match(await client.sign(vote("vote", 7)), { refusal: "beyondWindow" }, "RS16: a new signer requires proofs");
    stop();
  });
  t.match(ended, { code: 0, errors: /granted the lease/ });
  t.notMatch(ended.errors, /Error/);
  rmSync(join(folder, "record"), { recursive: true });
  t.match(await runSignerScript(["run", folder]), { code: 129, errors: /is missing.*signer reset/ });
});
