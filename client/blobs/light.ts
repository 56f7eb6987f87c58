/** A released path. */ export * from "../../modules/blobs/client/light.ts";
