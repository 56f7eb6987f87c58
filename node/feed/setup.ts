/** Connects the feed to a node's ledger. */

import { FEED_LIMITS } from "../../types/feed/fan_out.ts";
import type { NodeConfig } from "../config/config.ts";
import type { NodeApplication } from "../machine/application.ts";
import type { HostedModule } from "../modules/interface.ts";
import { spareFiles } from "../operator/open_files.ts";
import { watchAccounts } from "./changed_accounts.ts";
import { NodeFeed } from "./feed.ts";

/** Undefined where the application is no ledger, or the feed is off. Call it after the modules have begun to listen. */
export function startFeed(application: NodeApplication, modules: readonly HostedModule[], config: NodeConfig): NodeFeed | undefined {
  const { ledger, certified } = application;
  const { feedMb } = config.rpc;
  if (ledger === undefined || feedMb === 0) return undefined;
  // PF7: pages get only the open files that nothing else may need.
  const connectionsMax = Math.min(FEED_LIMITS.connectionsMax, spareFiles(config.listen));
  const bytesMax = feedMb === undefined ? FEED_LIMITS.bytesMax : feedMb * 2 ** 20;
  const feed = new NodeFeed({ ledger, certified, limits: { ...FEED_LIMITS, connectionsMax, bytesMax } });
  application.listen(watchAccounts(ledger, modules, feed.reads));
  return feed;
}
