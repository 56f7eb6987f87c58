/** Serves the dashboard from a node's RPC server, which the page then queries at the same address. */

import type { Context, Hono } from "hono";
import { answerPage, type Site } from "./responses.ts";

const OWN_NODE: Site = { nodes: ["."], testnet: null };

export function addDashboard(app: Hono): void {
  const answer = async ({ req }: Context): Promise<Response> => {
    const { status, headers, body } = await answerPage(req.path, {
      acceptEncoding: req.header("accept-encoding"),
      ifNoneMatch: req.header("if-none-match"),
      site: OWN_NODE,
    });
    return new Response(status === 304 ? null : body, { status, headers });
  };
  for (const path of ["/", "/site.json", "/icon.svg", "/assets/:file"]) app.get(path, answer);
}
