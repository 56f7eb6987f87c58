/** The command line of a builder's registration, as far as it comes without a node. */

import process from "node:process";
import t from "tap";
import { runRegistration } from "../commands/registration.ts";

t.test("builder register: a bond in another notation, the digits that were meant", async (t) => {
  const config = { genesis: "g", keyFile: "k", dataDirectory: "d", listen: ["/ip4/127.0.0.1/tcp/0"], rpc: { port: 1 }, builder: {} };
  const directory = t.testdir({ "config.json": JSON.stringify(config) });
  const errors = t.capture(process.stderr, "write", () => true);
  const cases: readonly (readonly [string, RegExp])[] = [
    ["5_000_000", /^--bond must be a decimal string.*; write "5000000" for "5_000_000"/],
    ["1e6", /write "1000000" for "1e6"/],
    ["5,000", /^--bond must be a decimal string/],
    ["5000", /genesis .* does not exist/],
  ];
  for (const [bond, expected] of cases) {
    t.equal(await runRegistration("register", ["--config", `${directory}/config.json`, "--bond", bond]), 1);
    t.match(String(errors().at(-1)?.args[0]), expected, bond);
  }
});
