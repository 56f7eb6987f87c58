/** The resolver's decisions, over lookups that the test ends by hand. `names_system.test.ts` has the system's lookups. */

import process from "node:process";
import { setImmediate as turn } from "node:timers/promises";
import t from "tap";
import { guardFetch } from "../../command/names/guarded_fetch.ts";
import { withLastGood, withOneOpenLookup } from "../../command/names/resolver.ts";

const [OLD, NEW] = ["127.0.0.2", "127.0.0.3"].map((address) => [{ address, family: 4 }]);
const errorOf = (code: string): Error => Object.assign(new Error(code), { code });

function openResolver() {
  const lookups = [];
  const askOnce = withOneOpenLookup(({ name }) => lookups[lookups.push({ name, ...Promise.withResolvers() }) - 1].promise);
  const resolve = withLastGood(askOnce);
  async function ask(end) {
    const result = resolve({ name: "a" });
    end(lookups.at(-1));
    return result.catch(({ code }) => code);
  }
  return { lookups, askOnce, resolve, ask };
}

t.test("NR4: a name is asked for again while its lookup is open, one lookup serves all, and the next call makes a new one", async (t) => {
  const { lookups, resolve } = openResolver();
  const results = ["a", "a", "b", "a"].map((name) => resolve({ name }));
  lookups[1].resolve(NEW);
  t.same(await results[2], NEW, "another name does not wait");
  lookups[0].resolve(OLD);
  t.same(await Promise.all(results), [OLD, OLD, NEW, OLD]);
  void resolve({ name: "a" });
  t.equal(lookups.map(({ name }) => name).join(), "a,b,a");
  lookups[2].resolve(OLD);
});

t.test("NR5: a failed lookup gives the last good addresses, whatever its error, unless there are none", async (t) => {
  const { ask } = openResolver();
  t.equal(await ask(({ reject }) => reject(errorOf("EAI_AGAIN"))), "EAI_AGAIN");
  t.same(await ask(({ resolve }) => resolve(OLD)), OLD);
  for (const code of ["EAI_AGAIN", "EAI_FAIL", "ENOTFOUND"]) t.same(await ask(({ reject }) => reject(errorOf(code))), OLD, code);
  t.same(await ask(({ resolve }) => resolve(NEW)), NEW, "a moved name is followed at once");
});

t.test("NR5: a slow lookup gives the last good addresses, and its result serves the next caller", async (t) => {
  const { ask, lookups } = openResolver();
  await ask(({ resolve }) => resolve(OLD));
  t.same(await ask(() => undefined), OLD);
  lookups.at(-1).resolve(NEW);
  await turn();
  t.same(await ask(() => undefined), NEW);
});

t.test("NR8: requests to a host reach the runtime only once its name is found, and at once while it responds", async (t) => {
  // The guard stands back behind a proxy.
  const proxies = Object.entries(process.env).filter(([name]) => /^(https?|all)_proxy$/i.test(name));
  for (const [name] of proxies) delete process.env[name];
  t.teardown(() => {
    delete process.env.HTTPS_PROXY;
    Object.assign(process.env, Object.fromEntries(proxies));
  });
  const { askOnce, lookups } = openResolver();
  let [requests, isUp] = [0, true];
  const guarded = guardFetch(async () => (++requests && isUp ? "response" : Promise.reject(new Error("reset"))), askOnce);
  const stop = new AbortController();
  const [aborted, failed] = [guarded("http://a/", { signal: stop.signal }), guarded(new Request("https://a/"))];
  stop.abort(new Error("given up"));
  await t.rejects(aborted, /given up/);
  lookups[0].reject(errorOf("EAI_AGAIN"));
  await t.rejects(failed, { name: "TypeError", cause: { code: "EAI_AGAIN" } });
  t.equal(requests, 0);
  const found = guarded(new URL("http://a/"));
  lookups[1].resolve(OLD);
  t.same(
    [await found, await guarded("http://a/"), await guarded("http://[::1]/"), lookups.length],
    ["response", "response", "response", 2],
  );
  isUp = false;
  await t.rejects(guarded("http://a/"), /reset/);
  void guarded("http://a/");
  t.same([requests, lookups.length], [4, 3]);
  process.env.HTTPS_PROXY = "http://127.0.0.1:1";
  await t.rejects(guarded("http://a/"), /reset/, "a proxy looks the name up");
});
