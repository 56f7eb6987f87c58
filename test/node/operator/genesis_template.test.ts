/** A genesis cannot be changed later, so a mistake in its template must not pass in silence. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { readTemplate } from "../../../node/config/genesis_template.ts";
import { markets } from "../../../types/markets/declaration.ts";

t.test("readTemplate: a time in seconds or microseconds is kept, with a warning that shows the milliseconds", async (t) => {
  const base = mkdtempSync(join(tmpdir(), "sealstone-template-"));
  t.teardown(() => rmSync(base, { recursive: true, force: true }));
  const file = join(base, "template.json");
  const cases = [
    [1_700_000_000, "seconds"],
    [1_700_000_000_000_000, "microseconds"],
    [1_700_000_000_000, undefined],
    [0, undefined],
    [undefined, undefined],
  ] as const;
  for (const [timeMs, unit] of cases) {
    writeFileSync(file, JSON.stringify({ timeMs }));
    const warnings: string[] = [];
    t.equal((await readTemplate(file, (message) => warnings.push(message))).timeMs, timeMs);
    const expected = `template ${file}: timeMs counts milliseconds, and ${timeMs} looks like ${unit}; for 2023-11-14T22:13:20.000Z write 1700000000000`;
    t.strictSame(warnings, unit === undefined ? [] : [expected]);
  }
});

t.test("readTemplate: loads the code for markets only if the template has them, and refuses them without that module", async (t) => {
  const base = mkdtempSync(join(tmpdir(), "sealstone-template-"));
  t.teardown(() => rmSync(base, { recursive: true, force: true }));
  const file = join(base, "template.json");
  let loadCount = 0;
  const template = () => {
    loadCount++;
    return import("../../../exchange/venue_file/template_markets.ts");
  };
  const known = { modules: [{ api: markets, template }] };
  writeFileSync(file, "{}");
  t.equal((await readTemplate(file, t.fail, known)).markets, undefined);
  t.equal(loadCount, 0);
  const venue = "1".repeat(64);
  writeFileSync(file, JSON.stringify({ markets: { venue } }));
  t.equal((await readTemplate(file, t.fail, known)).markets?.venue, venue);
  await t.rejects(readTemplate(file, t.fail), /markets: needs the module markets/);
});
