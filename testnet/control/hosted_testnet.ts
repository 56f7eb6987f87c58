/** A testnet for users, as `up` and `startTestnet` run it: the development chain behind one address with the RPC, the dashboard and the
 *  faucet. */

import { join } from "node:path";
import { fetchAssetCatalog } from "../../client/catalog.ts";
import { createRpc, type Rpc } from "../../client/rpc.ts";
import { createSender } from "../../client/sender.ts";
import { FAUCET_WAIT_MS } from "../../client/testnet.ts";
import { formatUnits } from "../../client/units.ts";
import { CommandFailure } from "../../command/failure.ts";
import { mayPublish, publishAddress } from "../../command/testnet_registry.ts";
import { createEd25519Signer } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { isConsortium } from "../../crypto/planned_consortium.ts";
import { assert } from "../../types/assert.ts";
import { toHex } from "../../types/bytes.ts";
import { consortium } from "../../types/modules/consortium.ts";
import { statusRoute } from "../../types/rpc/status.ts";
import type { ClusterGroup } from "../clusters/group.ts";
import { createFaucet, type Faucet } from "../dashboard/faucet.ts";
import { choosePorts } from "../dashboard/ports.ts";
import type { FundedAccount } from "../load/transactions.ts";
import type { TestnetModule } from "../modules/module_testnet.ts";
import type { NetworkFiles } from "../network/network_files.ts";
import { TESTNET_VALIDATORS_MAX } from "../options/options.ts";
import { requireValidators } from "../options/regions.ts";
import { ACCOUNTS_SHOWN, type TestnetAccess } from "./banner.ts";
import { removeDirectory, testnetDirectoryOf } from "./directories.ts";
import { keepTestnet } from "./keeper.ts";
import type { LiveTestnet } from "./live_testnet.ts";
import type { LiveStatus } from "./status.ts";
import type { HostPlan } from "./up_options.ts";

export interface HostOptions {
  readonly modules: readonly TestnetModule[];
  /** Whether commands that are given no node may ask this testnet (TN21). */
  readonly isPublished: boolean;
  readonly onProgress: (text: string) => void;
  /** Called when `down` is requested. The caller then calls `end`. */
  readonly onDown: () => void;
  readonly group?: ClusterGroup | undefined;
}

export interface StartedTestnet {
  readonly status: LiveStatus;
  readonly access: TestnetAccess;
  readonly files: NetworkFiles;
}

export interface HostedTestnet {
  readonly testnet: LiveTestnet;
  /** The dashboard's URL, with its token. */
  readonly dashboard: string;
  /** Says which port is used instead, if the default port was taken. */
  readonly notice: string | undefined;
  /** Throws FaucetError. */
  readonly faucet: Faucet;
  /** Resolves when blocks are final and transactions can be sealed. Throws CommandFailure, after which the caller calls `end`. */
  start(): Promise<StartedTestnet>;
  end(): Promise<void>;
}

const REQUEST_DEADLINE_MS = 30_000;

/** The testnet's directory must have been claimed. If this throws, nothing of the testnet is left (TN25). */
export async function hostTestnet(plan: HostPlan, { isPublished, ...options }: HostOptions): Promise<HostedTestnet> {
  let access: TestnetAccess | undefined;
  const started = Promise.withResolvers<Faucet>();
  const kept = await keepTestnet({
    ...plan,
    ...(await venueOf(plan, options.modules)),
    ...options,
    isDevChain: true,
    access: () => access,
  });
  const { testnet } = kept;
  let idleAccounts: FundedAccount[] = [];
  const faucet: Faucet = async (body) => (await started.promise)(body);
  try {
    const ports = choosePorts(plan.port);
    const dashboard = await kept.openDashboard({
      ports,
      started: started.promise.then(() => undefined),
      faucet: plan.application === "ledger" && plan.moduleName !== consortium.name ? faucet : undefined,
      lend: () => idleAccounts.pop(),
      accounts: () => access?.accounts,
    });
    const { origin: url, port } = new URL(dashboard);
    const [wanted = 0] = ports;
    const hasMoved = wanted !== 0 && wanted !== Number(port);
    if (isPublished && (await mayPublish(Number(port))))
      publishAddress(testnetDirectoryOf(plan.name, options.group?.index).path, Number(port));
    return {
      testnet,
      dashboard,
      faucet,
      notice: hasMoved ? `Port ${wanted} is taken, so this testnet uses port ${port}. --port chooses another.` : undefined,
      async start() {
        await testnet.start();
        const { files } = testnet;
        started.resolve(faucetOf(files, createRpc({ baseUrl: url, deadlineMs: REQUEST_DEADLINE_MS })));
        idleAccounts = files.devAccounts?.slice(ACCOUNTS_SHOWN) ?? [];
        access = await accessOf(files, { url, dashboard, builderUrls: testnet.servingBuilders.map(({ rpc }) => rpc) });
        access = { ...access, ...(await applicationOf(plan, url)) };
        const custody = testnet.custody();
        if (custody !== undefined) access = { ...access, custody };
        return { status: (await testnet.perform({ type: "status" })) as LiveStatus, access, files };
      },
      end: kept.end,
    };
  } catch (error) {
    await kept.end();
    throw error;
  }
}

/** Throws CommandFailure, and has then removed the testnet's directory (TN25). */
async function venueOf(plan: HostPlan, modules: readonly TestnetModule[]) {
  const { name, venue, validators: given, modulePlans: plans, regions = [], revision } = plan;
  if (venue === undefined) return {};
  try {
    const readVenue = modules.find((module) => module.readVenue !== undefined)?.readVenue;
    assert(readVenue !== undefined, "a module of the list reads venue files");
    const testnetVenue = await readVenue(venue.file, modules, revision);
    const validators = venue.hasValidators ? given : testnetVenue.validators;
    requireValidators(regions, validators);
    const modulePlans = [...plans, ...testnetVenue.plans.filter((own) => plans.every((each) => each.name !== own.name))];
    if (validators <= TESTNET_VALIDATORS_MAX) return { testnetVenue, validators, modulePlans };
    throw new CommandFailure(
      "usage",
      `a testnet runs at most ${TESTNET_VALIDATORS_MAX} of the ${validators} validators; add --validators 4`,
    );
  } catch (error) {
    removeDirectory(testnetDirectoryOf(name));
    throw error;
  }
}

/** The testnet's own process has not loaded the file, so a validator gives the name. */
async function applicationOf({ applicationFile }: HostPlan, url: string): Promise<Pick<TestnetAccess, "applicationModule">> {
  if (applicationFile === undefined) return {};
  const status = await createRpc({ baseUrl: url, deadlineMs: REQUEST_DEADLINE_MS }).call(statusRoute, {});
  if (!status.ok) throw new CommandFailure("environment", `${url} does not name its application (${status.failure.type})`);
  return { applicationModule: status.value.applicationModule };
}

function faucetOf({ issuer, genesis, deferred = [] }: NetworkFiles, rpc: Rpc): Faucet {
  const account = { id: issuer.account, sign: createEd25519Signer(issuer.seed) };
  const sender = createSender({ rpc, chainId: chainIdOf(genesis), account, deadlineMs: FAUCET_WAIT_MS });
  return createFaucet({ issuer: issuer.account, held: deferred[0]?.asset, rpc, sender });
}

async function accessOf(
  { genesis, devAccounts = [], deferred = [], directory, validators }: NetworkFiles,
  addresses: Pick<TestnetAccess, "url" | "dashboard" | "builderUrls">,
): Promise<TestnetAccess> {
  const common = { ...addresses, chainId: chainIdOf(genesis), accountsPath: join(directory, "accounts.json") };
  if (genesis.application === "null") return { ...common, accounts: [], funds: [] };
  const shown = (count: number) => devAccounts.slice(0, count).map(({ account, seed }) => ({ id: account, seed: toHex(seed) }));
  if (isConsortium(genesis)) return { ...common, accounts: shown(validators.length), funds: [] };
  const catalog = await fetchAssetCatalog(createRpc({ baseUrl: addresses.url, deadlineMs: REQUEST_DEADLINE_MS }).call);
  if (!catalog.ok) throw new CommandFailure("environment", `${addresses.url} does not list its assets (${catalog.failure.type})`);
  const amountOf = (asset: number): bigint =>
    [...genesis.balances, ...deferred].find((each) => each.asset === asset && each.account === devAccounts[0]?.account)?.amount ?? 0n;
  return {
    ...common,
    accounts: shown(ACCOUNTS_SHOWN),
    funds: catalog.value.assets
      .filter(({ asset }) => genesis.assets.some((each) => each.asset === asset))
      .map(({ asset, symbol, decimals }) => ({ asset, symbol, amount: formatUnits(amountOf(asset), decimals) })),
  };
}
