/** Paths and addresses in a configuration that look right and are not. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import t, { type Test } from "tap";
import { readConfig } from "../../../node/config/config.ts";

const CONFIG = { genesis: "genesis.json", keyFile: "keys.json", dataDirectory: "data", listen: ["/ip4/127.0.0.1/tcp/0"], rpc: { port: 0 } };

function reader(t: Test) {
  const base = mkdtempSync(join(tmpdir(), "sealstone-config-"));
  t.teardown(() => rmSync(base, { recursive: true, force: true }));
  const warnings: string[] = [];
  const read = (fields: object) => {
    writeFileSync(join(base, "config.json"), JSON.stringify({ ...CONFIG, ...fields }));
    return readConfig(join(base, "config.json"), (message) => warnings.push(message));
  };
  return { base, warnings, read };
}

t.test("readConfig: ~ at the start of any path is the home directory, and elsewhere an ordinary character", async (t) => {
  const { base, warnings, read } = reader(t);
  for (const key of ["genesis", "keyFile", "dataDirectory", "counterFile"] as const) {
    t.equal((await read({ [key]: "~/sealstone/x" }))[key], join(homedir(), "sealstone/x"), key);
  }
  t.equal((await read({ dataDirectory: "./~/a~" })).dataDirectory, join(base, "~/a~"));
  t.strictSame(warnings, []);
});

t.test("readConfig: the store that an earlier release made in a folder named ~ stays in use, with a warning", async (t) => {
  const { base, warnings, read } = reader(t);
  for (const path of ["~/sealstone", "$HOME/sealstone"]) {
    mkdirSync(join(base, path), { recursive: true });
    t.equal((await read({ dataDirectory: path })).dataDirectory, join(base, path));
    t.match(warnings.pop(), `dataDirectory: "${path}" is read as ${join(base, path)}, which exists`);
  }
});

t.test("readConfig: a space at the end of a path is kept, with a warning", async (t) => {
  const { base, warnings, read } = reader(t);
  t.equal((await read({ dataDirectory: "data " })).dataDirectory, join(base, "data "));
  t.match(warnings.join(), 'dataDirectory: "data " begins or ends with a space');
});

t.test("readConfig: a path that only a shell could expand is refused", async (t) => {
  const { read } = reader(t);
  for (const path of ["~alice/data", "$HOME/data", `\${HOME}/data`, "%USERPROFILE%/data"]) {
    await t.rejects(read({ dataDirectory: path }), { code: "usage", message: /dataDirectory: .*only "~\/" is expanded/ }, path);
  }
});

t.test("readConfig: an impossible port or IP address is refused for the node itself, and is a warning for a peer", async (t) => {
  const { warnings, read } = reader(t);
  const cases = [
    ["/ip4/127.0.0.1/tcp/65536", "has port 65536, and ports end at 65535"],
    ["/dns4/host.example/tcp/70000/ws", "has port 70000"],
    ["/ip4/localhost/tcp/1", 'has no IPv4 address: "localhost"'],
    ["/ip4/10.0.0.256/tcp/1", "has no IPv4 address"],
    ["/ip6/[::1]/tcp/1", "has no IPv6 address"],
  ] as const;
  for (const [address, mistake] of cases) {
    for (const key of ["listen", "announce"]) await t.rejects(read({ [key]: [address] }), { message: `${key}[0]: ${mistake}` }, address);
    await read({ peers: [{ addresses: [address] }] });
    t.match(warnings.pop(), `peers[0].addresses[0]: ${mistake}`);
  }
  const good = ["/ip4/0.0.0.0/tcp/65535", "/ip6/::/tcp/0/ws"];
  t.strictSame((await read({ listen: good, announce: good, peers: [{ addresses: good }] })).listen, good);
  t.strictSame(warnings, []);
});

t.test("E25: readConfig: a checkpoint names its epoch and boundaries together, or not at all", async (t) => {
  const { read } = reader(t);
  const block = { height: 7, hash: "ab".repeat(32) };
  for (const checkpoint of [block, { ...block, epoch: 3, boundariesHash: "cd".repeat(32) }])
    t.strictSame((await read({ checkpoint })).checkpoint, checkpoint);
  await t.rejects(read({ checkpoint: { ...block, epoch: 3 } }), /checkpoint.*`sealstone checkpoint` prints/);
});

t.test("readConfig: the RPC listens on loopback unless a host is named, and an empty host is refused", async (t) => {
  const { read } = reader(t);
  t.equal((await read({})).rpc.host, "127.0.0.1");
  // The runtime would take an empty host for all addresses.
  await t.rejects(read({ rpc: { port: 0, host: "" } }), /rpc\.host/);
});
