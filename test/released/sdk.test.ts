/** The SDK of the previous release: a program finds every export, method, type and field under its name. */

import t from "tap";
import { missingNames, readListing } from "./comparison.ts";
import { SURFACE_RELEASE } from "./releases.ts";
import { listTypes, listValues } from "./sdk_surface.ts";

t.setTimeout(240_000);

/** A function that declares one parameter can still be called with two or three. */
function withMoreArguments(member: string): string[] {
  const [name, count] = member.split("/");
  return count === undefined ? [member] : [0, 1, 2, 3].map((more) => `${name}/${Number(count) + more}`);
}

const values = Object.entries(await listValues()).map(([heading, names]) => [heading, [...names, ...names.flatMap(withMoreArguments)]]);

/** Fields that its manual did not name. */
const WITHDRAWN = /: (writtenHeight|executedHeights)$|^RpcOptions: origin$|\.order: (id|number|onStatus|owner)$/;

t.test("its exports and methods are there, of the same kind and ask for no more arguments", async (t) => {
  t.strictSame(missingNames(readListing(`sdk_${SURFACE_RELEASE}.txt`), Object.fromEntries(values)), []);
});

t.test("its types, their fields and their string literals keep their names", async (t) => {
  const recorded = readListing(`sdk_types_${SURFACE_RELEASE}.txt.br`);
  const missing = missingNames(recorded, listTypes(recorded)).filter((name) => !WITHDRAWN.test(name));
  t.strictSame(missing, []);
});
