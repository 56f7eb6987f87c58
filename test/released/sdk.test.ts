/** The SDK of release 9268fa6b: a program finds every export, method, type and field under its name. */

import t from "tap";
import { missingNames, readListing } from "./comparison.ts";
import { listTypes, listValues } from "./sdk_surface.ts";

t.setTimeout(240_000);

/** A function that declares one parameter can still be called with two or three. */
function withMoreArguments(member: string): string[] {
  const [name, count] = member.split("/");
  return count === undefined ? [member] : [0, 1, 2, 3].map((more) => `${name}/${Number(count) + more}`);
}

t.test("release 9268fa6b: its exports and methods are there, of the same kind and ask for no more arguments", async (t) => {
  const present = Object.entries(await listValues()).map(([heading, names]) => [heading, names.flatMap(withMoreArguments)]);
  t.strictSame(missingNames(readListing("sdk_9268fa6b.txt"), Object.fromEntries(present)), []);
});

t.test("release 9268fa6b: its types, their fields and their string literals keep their names", async (t) => {
  const recorded = readListing("sdk_types_9268fa6b.txt");
  t.strictSame(missingNames(recorded, listTypes(recorded)), []);
});
