/** The real simulated client with a backlog, against validators that respond at a fixed rate on a simulated clock. */

import t from "tap";
import { createStream } from "../../../chaos/trace/streams.ts";
import { createSimulatedClient } from "../../../chaos/workload/simulated_client.ts";
import { createSubmitter } from "../../../testnet/scenarios/submitter.ts";

const BACKLOG = 2_000;

async function run({ seconds, paused = undefined }) {
  const client = createSimulatedClient({ validators: 4, byzantineValidators: new Set(), stream: createStream(1, "clients") });
  for (let at = 0; at < BACKLOG; at++) client.send({ client: 0, bytes: at, hash: at, expiryHeight: 9 }, 0);
  const [queue, accepted] = [[], new Set()];
  const submit = (each) => new Promise((respond) => each.validator === paused || queue.push({ ...each, respond }));
  const submitDue = createSubmitter(client, submit);
  let queuedMax = 0;
  for (let atUs = 0; atUs < seconds * 1e6; atUs += 100_000) {
    submitDue(atUs);
    queuedMax = Math.max(queuedMax, queue.length);
    for (const { validator, bytes: hash, respond } of queue.splice(0, 10)) {
      client.observe({ type: "answered", atUs, validator, client: 0, hash });
      accepted.add(hash);
      respond();
    }
    await Promise.resolve();
  }
  return { queuedMax, accepted: accepted.size };
}

t.test("CF9: at 100 responses a second, retries do not pile up, and the whole backlog is sent", async (t) => {
  t.strictSame(await run({ seconds: 21 }), { queuedMax: 128, accepted: BACKLOG });
});

t.test("CF9: a validator that never responds holds back nothing for good", async (t) => {
  t.equal((await run({ seconds: 90, paused: 1 })).accepted, BACKLOG);
});
