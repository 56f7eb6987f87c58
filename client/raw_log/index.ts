/** The client of a chain of raw bytes (CL85 to CL89). */

import { checkKeys } from "../modules/errors.ts";
import { connectionOf } from "../modules/session.ts";
import type { RawLog, RawLogOptions } from "./interface.ts";
import { createLogNodes } from "./nodes.ts";
import { createFollow } from "./reader.ts";
import { createAppend } from "./writer.ts";

/** Appends to a chain of raw bytes, and follows it. It trusts no node. Makes no request, and throws ClientError "badInput". */
export function createRawLog(options: RawLogOptions = {}): RawLog {
  checkKeys(options, ["url", "chainId", "deadlineMs", "requestDeadlineMs", "fetch"], "createRawLog({ url, chainId })");
  const settings = { ...connectionOf(options), fetch: options.fetch };
  const nodes = createLogNodes(settings);
  return { append: createAppend(nodes, settings), follow: createFollow(nodes, settings) };
}
