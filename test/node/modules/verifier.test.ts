/** The process that verifies a module's proofs. */

import { join } from "node:path";
import t from "tap";
import { Verifier } from "../../../node/modules/proofs/verifier.ts";

const job = (text: string) => new TextEncoder().encode(text);

function start(t, { query = "", deadlineMs = 60_000 } = {}) {
  const failed = Promise.withResolvers<Error>();
  let woken = Promise.withResolvers<void>();
  const file = new URL(`./scripted_verifier.ts${query}`, import.meta.url);
  const verifier = new Verifier({ module: "zk", file, deadlineMs, onFailure: failed.resolve, onResult: () => woken.resolve() });
  t.teardown(() => verifier.stop());
  async function polled(text: string) {
    while (verifier.poll(job(text)) === undefined) {
      woken = Promise.withResolvers();
      await woken.promise;
    }
    return verifier.poll(job(text));
  }
  return { verifier, polled, failed: failed.promise };
}

t.test("NM9: validation results by blocking and by polling, also for more jobs than are in flight, and after one death", async (t) => {
  const { verifier, polled } = start(t);
  t.same([verifier.wait(job("true")), verifier.wait(job("false"))], [true, false]);
  const texts = Array.from({ length: 300 }, (_, index) => `${index % 3 === 0} ${index}`);
  t.same(new Set(texts.map((text) => verifier.poll(job(text)))), new Set([undefined]));
  for (const text of texts) if ((await polled(text)) !== text.startsWith("true")) t.fail(text);
  const folder = t.testdir();
  verifier.poll(job(`dieOnce ${join(folder, "first")}`));
  verifier.poll(job("false behind it"));
  t.equal(verifier.wait(job(`dieOnce ${join(folder, "second")}`)), true, "deaths on different proofs are not added up");
  t.same([await polled(`dieOnce ${join(folder, "first")}`), await polled("false behind it")], [true, false]);
});

t.test("NM9: a process that ends twice on one proof, a failure and no validation result", async (t) => {
  const { verifier, failed } = start(t);
  t.throws(() => verifier.wait(job("die")), /the proof verifier of zk has ended twice on one proof \(SIGKILL/);
  t.match((await failed).message, /store stays valid/);
  t.equal(verifier.poll(job("die")), undefined);
});

t.test("NM9: a process that cannot start or that hangs, a failure that says why", async (t) => {
  const [missing, hanging] = [start(t, { query: "?missing" }), start(t, { deadlineMs: 200 })];
  missing.verifier.poll(job("true"));
  hanging.verifier.poll(job("hang"));
  t.match((await missing.failed).message, /exit code 1; install the library/);
  t.match((await hanging.failed).message, /SIGKILL/);
});
