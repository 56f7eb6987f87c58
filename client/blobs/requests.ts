/** A released path. */ export * from "../../modules/blobs/client/requests.ts";
