/** The house rule that live code asks for a rule by its name. */

import t from "tap";
import ts from "typescript";
import { checkVersions } from "../../scripts/tidy/versions.ts";

function rulesOf(path: string, text: string): string[] {
  return checkVersions({ sources: [{ path, tree: ts.createSourceFile(path, text, ts.ScriptTarget.Latest) }] }).map(({ rule }) => rule);
}

t.test("checkVersions: a version, rules, a revision or a format that is compared with a number is reported", async (t) => {
  for (const text of [
    "version > 1",
    "2 <= context.api.version",
    "this.#version !== 1",
    "header.rules === 1",
    "identity.format < 6",
    "chain.marginVersion >= 3n",
    "revisionOfEntry(planned) > 0",
    "(modules.find(isOwn)?.version ?? 1) > 1",
    "async () => (await moduleVersion(client, api)) < 2",
    "switch (version) { case 1: break; }",
  ])
    t.same(rulesOf("ledger/a.ts", text), ["unnamed-version"], text);
});

t.test("checkVersions: a name, another version, or another kind of number is not reported", async (t) => {
  for (const text of [
    "hasAuctions(version)",
    "format === FAST_STORE_FORMAT",
    "header.rules < parent.rules",
    "rules.length > 0",
    "conversion > 1",
    "version + 1",
    'switch (format) { case "csv": break; }',
  ])
    t.same(rulesOf("ledger/a.ts", text), [], text);
});

t.test("checkVersions: tables, tests, earlier rules and models are exempt, and their neighbours are not", async (t) => {
  const blobs = "exchange/modules/blobs";
  const exempt = ["types/protocol_rules.ts", `${blobs}/versions.ts`, "test/a.ts", `${blobs}/earlier/a.ts`, `${blobs}/sim/model.ts`];
  for (const path of exempt) t.same(rulesOf(path, "version > 1"), [], path);
  for (const path of ["types/genesis.ts", `${blobs}/state/versions.ts`, "testnet/a.ts", "chaos/scenario/a.ts"])
    t.same(rulesOf(path, "version > 1"), ["unnamed-version"], path);
});
