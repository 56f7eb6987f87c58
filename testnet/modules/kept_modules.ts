/** TV7: `--module` and `--application` activate a module only in a new genesis, so a resumed network must have it already. */

import { createRpc } from "../../client/rpc.ts";
import { usageFailure } from "../../command/failure.ts";
import { loadApplication } from "../../node/modules/application_file.ts";
import { modulesRoute } from "../../types/rpc/module_routes.ts";
import type { MonitorTarget } from "../monitor/monitor.ts";
import type { TestnetOptions } from "../options/options.ts";

const REQUEST_DEADLINE_MS = 60_000;

/** Throws CommandFailure "usage". A plan may have activated the module, or be about to, so the validators are asked. */
export async function requireActive(
  { applicationFile, activated, dataDirectory }: Pick<TestnetOptions, "applicationFile" | "activated" | "dataDirectory">,
  targets: readonly MonitorTarget[],
): Promise<void> {
  const asked = (activated ?? []).slice(-1).map(({ name }) => ({ name, option: `--module ${name}` }));
  if (applicationFile !== undefined)
    asked.push({ name: (await loadApplication(applicationFile)).api.name, option: `--application ${applicationFile}` });
  if (asked.length === 0) return;
  const answers = await Promise.all(
    targets.map(({ rpc }) => createRpc({ baseUrl: rpc, deadlineMs: REQUEST_DEADLINE_MS }).call(modulesRoute, {})),
  );
  const lists = answers.flatMap((answer) => (answer.ok ? [[...answer.value.modules, ...(answer.value.plan?.modules ?? [])]] : []));
  const missing = asked.find(({ name }) => lists.length > 0 && !lists.flat().some((module) => module.name === name));
  if (missing === undefined) return;
  const what = `${missing.option} contradicts the network that ${dataDirectory} keeps, on which "${missing.name}" is not active`;
  throw usageFailure(`${what}; leave that out to go on with it, or name a new directory`);
}
