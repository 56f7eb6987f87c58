/** A released path. */ export * from "../../exchange/modules/blobs/client/put.ts";
