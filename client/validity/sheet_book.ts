/** A released path. */ export * from "../../modules/validity/client/sheet_book.ts";
