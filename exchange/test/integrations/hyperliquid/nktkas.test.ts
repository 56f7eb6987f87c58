/** `@nktkas/hyperliquid` trades through `sealstone hyperliquid`, with the file that its setup has written. */

import { join } from "node:path";
import type { Test } from "tap";
import { testIsolated } from "./isolated.ts";
import { checkNktkas, missing } from "./nktkas.ts";
import { openVenue } from "./venue.ts";

testIsolated(import.meta.filename, "HG2, HG18: each response and event fits the types of @nktkas/hyperliquid", check, missing);

async function check(t: Test): Promise<void> {
  const data = join(t.testdir(), "data");
  await using venue = await openVenue();
  await using _gateway = await (await venue.setUp(data, { from: 5, deposit: 5_000 })).start();
  await checkNktkas(t, data);
}
