/** Blobs in a node: a validator stores and serves its chunks, and every node disperses and fetches them for clients. */

import type { NodeModule } from "../../../node/modules/interface.ts";
import { decodeRequest, encodeResponse, MESSAGE_BYTES_MAX, PROTOCOL } from "./messages.ts";
import { blobRoutes } from "./routes.ts";
import { type BlobService, startBlobs } from "./service.ts";

export const node: NodeModule<BlobService> = {
  start: startBlobs,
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
    counter("blobs_rebuilt", "Blobs that this node has rebuilt for samplers.", () => view.service?.rebuilder.count);
  },
};
