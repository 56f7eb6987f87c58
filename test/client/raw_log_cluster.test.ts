/** The client of raw bytes on real validators, of which the one that it uses is killed. */

import t from "tap";
import { createRawLog } from "../../client/index.ts";
import { startTestnet } from "../../scripts/entries/testnet.ts";

t.setTimeout(300_000);

const WRITERS = 600;
const ROUNDS = 8;

t.test("CL87, CL88: across a kill of their node, every payload is yielded once, and a resumed reader sees the same", async (t) => {
  const testnet = await startTestnet({ application: "null" });
  t.teardown(() => testnet.stop());
  const options = { url: testnet.urls, chainId: testnet.chainId, deadlineMs: 120_000 };
  const log = createRawLog(options);
  const idOf = ({ data }) => new TextDecoder().decode(data).trim();

  async function read(follower, after?) {
    const entries = [];
    for await (const entry of follower.follow({ after })) {
      if (idOf(entry) === "end") return entries;
      entries.push({ id: idOf(entry), cursor: entry.cursor });
    }
  }

  const reading = read(log);
  const headers = { "content-type": "application/octet-stream" };
  const { hash } = await (await fetch(`${testnet.urls[1]}/v1/transactions`, { method: "POST", headers, body: "plain" })).json();
  await fetch(`${testnet.urls[1]}/v1/transactions/${hash}?waitMs=60000`);
  const expected = ["plain"];
  async function write(writer) {
    for (let round = 0; round < ROUNDS; round++) {
      expected.push(`${writer}.${round}`);
      await Promise.all([log.append(`${writer}.${round}`.padEnd(512)), writer === 0 && round === 3 && testnet.kill(0)]);
    }
  }
  await Promise.all(Array.from({ length: WRITERS }, (_, writer) => write(writer)));
  await log.append("end");

  const entries = await reading;
  t.equal(String(entries.map(({ id }) => id).sort()), String(expected.sort()));
  const resumed = await read(createRawLog({ ...options, url: testnet.urls[3] }), entries[2_000].cursor);
  t.equal(JSON.stringify(resumed), JSON.stringify(entries.slice(2_001)));
});
