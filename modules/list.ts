/** The modules of this release, in the order in which their hooks run. A new module adds one entry here. All parts but `api` are imported
 *  lazily, and the exchange's modules wholly, so a program loads only what it uses. */

import type { ListedEntry } from "../node/modules/entry.ts";
import { builders } from "./builders/api.ts";
import { consortium } from "./consortium/api.ts";
import type { ModuleEntry } from "./entry.ts";
import * as exchange from "./exchange.ts";
import { fastFinality } from "./fast_finality/api.ts";
import { fees } from "./fees/api.ts";
import { members } from "./members/api.ts";
import { namespaces } from "./namespaces/api.ts";
import { rekey } from "./rekey/api.ts";
import { rent } from "./rent/api.ts";
import { REVISION_MODULES, revision } from "./revision/api.ts";
import { symbols } from "./symbols/api.ts";

export const LISTED_MODULES: readonly ListedEntry<ModuleEntry>[] = [
  exchange.markets,
  {
    api: members,
    state: () => import("./members/state/index.ts"),
    node: () => import("./members/node.ts"),
    sim: () => import("./members/sim/index.ts"),
    commands: () => import("./members/commands/index.ts"),
    addsTo: "validator",
    changes: () => import("../exchange/venue_file/modules/members_changes.ts"),
  },
  {
    api: builders,
    state: () => import("./builders/state/index.ts"),
    node: () => import("./builders/node.ts"),
    sim: () => import("./builders/sim/index.ts"),
    commands: () => import("./builders/commands/index.ts"),
    addsTo: "builder",
    changes: () => import("../exchange/venue_file/modules/builders_changes.ts"),
  },
  {
    api: symbols,
    state: () => import("./symbols/state/index.ts"),
    node: () => import("./symbols/node.ts"),
    sim: () => import("./symbols/sim/index.ts"),
    testnet: () => import("./symbols/sim/testnet/index.ts"),
    commands: () => import("./symbols/commands/index.ts"),
    changes: () => import("../exchange/venue_file/modules/symbols_changes.ts"),
    section: () => import("../exchange/venue_file/modules/symbols_section.ts"),
  },
  exchange.venue,
  exchange.oracles,
  exchange.margin,
  exchange.options,
  exchange.lending,
  exchange.guards,
  {
    api: rent,
    isPrivileged: true,
    state: () => import("./rent/state/index.ts"),
    node: () => import("./rent/node.ts"),
    sim: () => import("./rent/sim/index.ts"),
    testnet: () => import("./rent/sim/testnet/index.ts"),
    commands: () => import("./rent/commands/index.ts"),
  },
  {
    api: fees,
    state: () => import("./fees/state/index.ts"),
    node: () => import("./fees/node/index.ts"),
    sim: () => import("./fees/sim/index.ts"),
    testnet: () => import("./fees/sim/testnet/index.ts"),
    chaos: () => import("./fees/sim/testnet/chaos.ts"),
    commands: () => import("./fees/commands/index.ts"),
    changes: () => import("../exchange/venue_file/modules/fees_changes.ts"),
    section: () => import("../exchange/venue_file/modules/fees_section.ts"),
  },
  exchange.settlement,
  {
    api: namespaces,
    state: () => import("./namespaces/state/index.ts"),
    node: () => import("./namespaces/node/index.ts"),
    history: () => import("./namespaces/node/keeper.ts"),
    sim: () => import("./namespaces/sim/index.ts"),
    testnet: () => import("./namespaces/sim/testnet/index.ts"),
    commands: () => import("./namespaces/commands.ts"),
  },
  exchange.statements,
  exchange.bridges,
  exchange.blobs,
  exchange.shards,
  exchange.programs,
  exchange.channels,
  exchange.rollups,
  exchange.validityV1,
  exchange.validity,
  exchange.hiddenV1,
  exchange.hidden,
  exchange.custody,
  {
    api: rekey,
    state: () => import("./rekey/state/index.ts"),
    sim: () => import("./rekey/sim/index.ts"),
    commands: () => import("./rekey/commands/index.ts"),
    section: () => import("../exchange/venue_file/modules/rekey_section.ts"),
  },
  {
    api: consortium,
    state: () => import("./consortium/state/index.ts"),
    sim: () => import("./consortium/sim/index.ts"),
    testnet: () => import("./consortium/sim/testnet/index.ts"),
  },
  { api: fastFinality, state: () => import("./fast_finality/state/index.ts") },
  ...REVISION_MODULES.slice(0, -1).map((api) => ({
    api,
    state: async () => ({ state: (await import("./revision/state/index.ts")).revisionStateOf(api.version) }),
    commands: () => import("./revision/commands.ts"),
  })),
  {
    api: revision,
    state: () => import("./revision/state/index.ts"),
    sim: () => import("./revision/sim/index.ts"),
    commands: () => import("./revision/commands.ts"),
  },
];
