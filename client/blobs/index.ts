/** A released path. */ export * from "../../modules/blobs/client/index.ts";
