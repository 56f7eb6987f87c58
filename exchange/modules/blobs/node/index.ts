/** Blobs in a node: a validator stores and serves its chunks, and every node disperses and fetches them for clients. */

import { setTimeout as pause } from "node:timers/promises";
import type { NodeModule } from "../../../../node/modules/interface.ts";
import { decodeRequest, encodeResponse, MESSAGE_BYTES_MAX, PROTOCOL } from "./messages.ts";
import { peersOf } from "./peers.ts";
import { PASS_EVERY_MS } from "./restorer.ts";
import { blobRoutes } from "./routes.ts";
import { type BlobService, startBlobs } from "./service.ts";

export const node: NodeModule<BlobService> = {
  start: startBlobs,
  async run(view, signal) {
    const rest = (ms: number): Promise<boolean> => pause(ms, true, { signal, ref: false }).catch(() => false);
    while (await rest(PASS_EVERY_MS)) {
      const { service, core } = view;
      // A standby begins once it holds the lease.
      if (service?.own === undefined || service.own.remoteSigner?.isActive === false) continue;
      await service.restore({ holdersOf: (blob) => peersOf(core, service).holders(blob), rest });
    }
  },
  fileKinds: ["blobs"],
  routes: blobRoutes,
  exchange: {
    protocol: PROTOCOL,
    bytesMax: MESSAGE_BYTES_MAX,
    async respond(service, bytes) {
      const request = decodeRequest(bytes);
      if (request === undefined) throw new Error("the request does not decode");
      return encodeResponse(await service.respond(request));
    },
  },
  addMetrics({ gauge, counter }, view) {
    gauge("blobs_stored", "Blobs of which this node stores pieces.", () => view.service?.store.count);
    gauge("blobs_stored_bytes", "The size of those pieces with their proofs, which `blobsGb` limits.", () => view.service?.store.bytes);
    counter(
      "blobs_rebuilt",
      "Blobs that this node has rebuilt, for samplers or because it lacked its own pieces.",
      () => view.service?.rebuilder.count,
    );
  },
};
