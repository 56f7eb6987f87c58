/** A released path. */ export * from "../../modules/blobs/client/put.ts";
