/** A released path. */ export * from "../../exchange/modules/blobs/client/requests.ts";
