/** Tables of commands, parsed in this process. The modules' own tests run `read` and `send` against testnets. */

import { Command } from "commander";
import t from "tap";
import { integer, oneOf, required } from "../../command/sdk/command_input.ts";
import { command } from "../../command/sdk/command_table.ts";
import { addTable } from "../../command/sdk/commands.ts";

const INPUT = {
  "<side>": oneOf("", ["buy", "sell"]),
  "[asset]": "",
  "[strikes...]": { about: "", parse: integer(1, 9) },
  "--asset <number>": { about: "", key: "assetNumber" },
  "--lot-size <size>": required(""),
  "--count <count>": { about: "", parse: integer(1, 100), fallback: 20 },
  "--valid <time>": { about: "", default: "10m" },
  "--no-deposit": "",
};

async function inputOf(line) {
  let seen = {};
  const run = async (input) => {
    seen = input;
  };
  const program = new Command().exitOverride().configureOutput({ writeErr() {} });
  addTable(program, { shop: { about: "" }, "shop order": command({ about: "", input: INPUT, run }) }, { exitCode: 0 });
  await program.parseAsync(["shop", "order", ...line.split(" ")], { from: "user" });
  return JSON.parse(JSON.stringify(seen));
}

t.test("command: the input has each argument and option by its name, parsed, or with its default", async (t) => {
  t.strictSame(await inputOf("buy --lot-size 2"), { side: "buy", strikes: [], lotSize: "2", count: 20, valid: "10m", deposit: true });
  t.strictSame(await inputOf("sell USD 3 4 --asset 7 --lot-size 2 --count 5 --valid 1h --no-deposit"), {
    side: "sell",
    asset: "USD",
    strikes: [3, 4],
    assetNumber: "7",
    lotSize: "2",
    count: 5,
    valid: "1h",
    deposit: false,
  });
  t.equal((await inputOf("buy --asset 7 --lot-size 2")).asset, undefined, "an option does not stand in for the argument of its name");
});

t.test("command: a bad value is refused with the name of its argument or option", async (t) => {
  await t.rejects(inputOf("hold --lot-size 2"), { code: "usage", message: 'the side must be one of buy, sell, not "hold"' });
  await t.rejects(inputOf("buy --lot-size 2 --count 0"), { code: "usage", message: /^--count must be a whole number from 1 to 100/ });
  await t.rejects(inputOf("buy"), { code: "commander.missingMandatoryOptionValue" });
});

t.test("addTable: a command before its noun is an error", async (t) => {
  t.throws(() => addTable(new Command(), { "shop order": { about: "" } }, { exitCode: 0 }), /"shop order" before its noun/);
});
