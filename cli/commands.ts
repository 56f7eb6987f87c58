/** The small commands of `sealstone`, in the order of its help. A command is imported only when the user names it. */

import type { Command } from "commander";
import { HELP_GROUPS, type HelpGroup } from "../command/help_groups.ts";
import type { ModuleCommands } from "../command/sdk/commands.ts";

export interface ListedCommand {
  readonly name: string;
  readonly alias?: string;
  readonly group: HelpGroup;
  /** Its line in `sealstone --help`. Without one, it is only named there. */
  readonly summary?: string;
  /** What it loads adds the command of this name, and no other. */
  readonly load: () => Promise<ModuleCommands>;
}

export type LoadedCommands = ReadonlyMap<string, ModuleCommands>;

const inGroup = (group: HelpGroup, commands: readonly Omit<ListedCommand, "group">[]): readonly ListedCommand[] =>
  commands.map((command) => ({ ...command, group }));

const ABOUT_ACCOUNT = "create an account, show its balances, or get test funds";

export const COMMANDS: readonly ListedCommand[] = [
  ...inGroup(HELP_GROUPS.validators, [
    {
      name: "network",
      summary: "create the keys, genesis and configurations of a new network",
      load: loadNetwork,
    },
    {
      name: "consortium",
      summary: "found a closed network of organisations, and admit or remove them",
      load: async () => ({ table: (await import("./consortium/commands.ts")).CONSORTIUM_COMMANDS }),
    },
    {
      name: "upgrade",
      summary: "activate or replace modules on a running chain",
      load: loadUpgrade,
    },
    {
      name: "why",
      summary: "show whether blocks become final, and if not, why",
      load: async () => ({ add: (await import("./why.ts")).addWhy }),
    },
    { name: "checkpoint", load: async () => ({ add: (await import("./checkpoint.ts")).addCheckpoint }) },
    { name: "store", load: async () => ({ add: (await import("./store.ts")).addStore }) },
    { name: "install", load: async () => ({ add: (await import("./install.ts")).addInstall }) },
    { name: "rent", load: ofModule("rent") },
    { name: "fees", load: ofModule("fees") },
  ]),
  ...inGroup(HELP_GROUPS.application, [
    {
      name: "init",
      summary: "create a project with an application of your own, or with a venue",
      load: loadInit,
    },
    { name: "account", summary: ABOUT_ACCOUNT, load: loadAccount },
    { name: "pay", alias: "tx", summary: "pay an account", load: loadPay },
    {
      name: "module",
      summary: "list the chain's modules, and call them",
      load: async () => ({ add: (await import("./module.ts")).addModule }),
    },
    {
      name: "query",
      summary: "look up a node's status, a block, a transaction or an account",
      load: async () => ({ add: (await import("./query.ts")).addQuery }),
    },
    { name: "watch", load: async () => ({ add: (await import("./watch.ts")).addWatch }) },
    { name: "asset", load: ofModule("symbols") },
    { name: "namespace", load: ofModule("namespaces") },
    { name: "rekey", load: ofModule("rekey") },
  ]),
  ...inGroup(HELP_GROUPS.exchange, [
    { name: "venue", summary: "announce and approve the operations of a venue with several keys", load: ofModule("venue") },
    { name: "spot", summary: "trade in spot markets, and see their order books", load: ofModule("markets") },
    { name: "perp", summary: "trade perpetuals, and manage a margin account", load: ofModule("margin") },
    { name: "site", load: async () => ({ add: (await import("../exchange/cli/site.ts")).addSite }) },
    { name: "feed", load: ofModule("oracles") },
    { name: "custody", load: ofModule("custody") },
    { name: "bridge", load: ofModule("bridges") },
    { name: "options", load: ofModule("options") },
    { name: "lend", load: ofModule("lending") },
    { name: "guard", load: ofModule("guards") },
    { name: "settlement", load: ofModule("settlement") },
    { name: "statement", load: ofModule("statements") },
    { name: "index", load: async () => ({ table: (await import("../exchange/cli/indexer.ts")).INDEX_COMMANDS }) },
    { name: "maker", load: async () => ({ table: (await import("../exchange/cli/maker.ts")).MAKER_COMMANDS }) },
    { name: "fix", load: async () => ({ add: (await import("../exchange/cli/fix.ts")).addFix }) },
    { name: "hyperliquid", load: async () => ({ table: (await import("../exchange/cli/hyperliquid.ts")).HYPERLIQUID_COMMANDS }) },
    { name: "program", load: ofModule("programs") },
    { name: "blob", load: ofModule("blobs") },
    { name: "shards", load: ofModule("shards") },
    { name: "channel", load: ofModule("channels") },
  ]),
  ...inGroup(HELP_GROUPS.experimental, [
    { name: "rollup", load: ofModule("rollups") },
    { name: "private", load: ofModule("validity") },
    { name: "hidden", load: ofModule("hidden") },
  ]),
];

export async function loadListed(commands: readonly ListedCommand[] = COMMANDS): Promise<LoadedCommands> {
  return new Map(await Promise.all(commands.map(async ({ name, load }) => [name, await load()] as const)));
}

function ofModule(name: string): ListedCommand["load"] {
  return async () => {
    const { LISTED_MODULES } = await import("../modules/list.ts");
    const part = await LISTED_MODULES.findLast(({ api }) => api.name === name)?.commands?.();
    if (part === undefined) throw new Error(`the module ${name} has no commands`);
    const { table, tableWith } = part.commands;
    if (tableWith === undefined) return part.commands;
    return { ...part.commands, table: { ...table, ...tableWith((await import("../modules/index.ts")).MODULES) } };
  };
}

async function loadNetwork(): Promise<ModuleCommands> {
  const [{ addNetwork }, { addOperatorCommands }] = await Promise.all([
    import("./network.ts"),
    import("../exchange/cli/operators/commands.ts"),
  ]);
  return {
    add(program, ending) {
      const network = addNetwork(program, async (...given) => (await import("../exchange/cli/network_venue.ts")).foundVenue(...given));
      addOperatorCommands(network, ending);
    },
  };
}

async function loadUpgrade(): Promise<ModuleCommands> {
  const { addUpgrade } = await import("./upgrade.ts");
  return {
    add: (program, ending) =>
      addUpgrade(program, ending, async (options) => (await import("../exchange/cli/venue_plan/index.ts")).planVenue(options)),
  };
}

async function loadInit(): Promise<ModuleCommands> {
  const { addInit } = await import("./init.ts");
  return { add: (program) => addInit(program, async (name) => (await import("../exchange/cli/init_venue.ts")).venueProject(name)) };
}

async function loadAccount(): Promise<ModuleCommands> {
  const [{ addKeys }, { addBalance }, { addFaucet }, { addRoles }] = await Promise.all([
    import("./keys.ts"),
    import("./balance.ts"),
    import("./faucet.ts"),
    import("../exchange/cli/roles.ts"),
  ]);
  function add(program: Command): void {
    const account = program.command("account").description(ABOUT_ACCOUNT);
    for (const addCommand of [addKeys, addBalance, addFaucet, addRoles]) addCommand(account);
  }
  return { add };
}

async function loadPay(): Promise<ModuleCommands> {
  const [{ addPay }, { withPacketOptions }] = await Promise.all([
    import("./pay.ts"),
    import("../exchange/modules/bridges/commands/peer_options.ts"),
  ]);
  return {
    add: (program, ending) =>
      addPay(program, ending, {
        withOptions: withPacketOptions,
        pay: async (...given) => (await import("../exchange/modules/bridges/commands/packets.ts")).payOverBridge(...given),
      }),
  };
}
