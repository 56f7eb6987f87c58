/** Entry of the customers' site. */

import "../../../../scripts/dashboard/glob.ts";
import { startSite } from "../../../client/dashboard/customers/start.tsx";
import { keepExitAddress } from "../../../modules/custody/panel/transfers/exit_address.tsx";
import { Inbox, PAGES } from "./pages.tsx";

import.meta.glob("../../../modules/{markets,margin}/panel/*.css", { eager: true });

await startSite({
  pages: PAGES,
  Inbox,
  upkeep: keepExitAddress,
  createWorker: () => new Worker(new URL("./worker.ts", import.meta.url), { type: "module" }),
});
