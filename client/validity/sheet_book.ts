/** A released path. */ export * from "../../exchange/modules/validity/client/sheet_book.ts";
