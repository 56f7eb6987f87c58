/** A file of release 0.3.0. Order a is filled in part, b was rejected, and c is the third transaction, with its cancel d waiting. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { ALICE, BOB } from "../../../../test/ledger/ledger_fixture.ts";
import { placeOrder } from "../../../client/market_operations.ts";
import { rests, takes } from "../../../modules/markets/test/market_fixture.ts";
import { LedgerVenue, until } from "./ledger_venue.ts";
import { LIMIT, serveGateway } from "./served_gateway.ts";

const [ORDER_A, CHAIN_ID_A, CHAIN_ID_C] = ["2300202304813830", 2300202304813831, 2300202304813838];

t.test("FX1, FX2: a file of format 1 opens with its orders, its signed bytes, its ClOrdIDs and its reports", async (t) => {
  const directory = t.testdir();
  const file = new DatabaseSync(join(directory, "fix.sqlite"));
  file.exec(readFileSync(join(import.meta.dirname, "first_format.sql"), "utf8"));
  file.close();
  const venue = new LedgerVenue();
  const sell = (lots: number) => venue.run({ open: [[BOB, takes(1, "sell", 100, lots)]] });
  venue.run({ open: [[ALICE, rests(CHAIN_ID_A, "buy", 100, 100)]] });
  sell(30);
  venue.signed = [{}, {}, { operations: [placeOrder({ market: 1, id: CHAIN_ID_C, side: "buy", price: 99, size: 100 })] }];
  sell(10);

  const served = await serveGateway(t, { venue, directory });
  await until(() => venue.signed[3]?.receipt);
  await served.restart();
  served.next = 6;
  const client = await served.logon();
  const reports = [await client.read(), await client.read(), await client.read()];
  t.hasStrict(reports, [
    { OrderID: ORDER_A, ExecType: "F", CumQty: "0.40", LeavesQty: "0.60", AvgPx: "100" },
    { ClOrdID: "c", ExecType: "0", Price: "99" },
    { ClOrdID: "d", ExecType: "4", OrigClOrdID: "c" },
  ]);
  t.hasStrict(await client.ask("D", { ...LIMIT, ClOrdID: "b" }), { OrdRejReason: "6", OrdStatus: "8" });
  const replaced = await client.ask("G", { ...LIMIT, ClOrdID: "e", OrigClOrdID: "a", Price: "101" });
  t.hasStrict(replaced, { OrderID: ORDER_A, ExecType: "5", LeavesQty: "0.60" });
  t.match(venue.openOrders, [{ price: 101, size: 60 }]);
  t.hasStrict(await client.ask("2", { BeginSeqNo: "3", EndSeqNo: "3" }), { ExecType: "F", CumQty: "0.30", PossDupFlag: "Y" });
});
