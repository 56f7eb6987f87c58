/** A released path. */ export * from "../../modules/blobs/client/sampling.ts";
