"""NautilusTrader trades in a gateway's data folder, and prints its positions at the start and at the end.

With the argument "trade" it changes and cancels orders, and opens two positions. With "close" it closes what it finds.
"""

import json
import os
import sys
import traceback

from nautilus_trader.adapters import hyperliquid
from nautilus_trader.common import Environment
from nautilus_trader.live import LiveExecutionEngineConfig, LiveNode
from nautilus_trader.model import InstrumentId, OrderSide, OrderStatus, Price, Quantity, TraderId
from nautilus_trader.trading import Strategy

PERP = InstrumentId.from_str("BTC-USD-PERP.HYPERLIQUID")
SPOT = InstrumentId.from_str("ACME-USDC-SPOT.HYPERLIQUID")


class Bot(Strategy):
    """Its steps are a generator, which yields the condition that it waits for."""

    def on_start(self):
        self.positions = []
        self.steps = self.run_steps()
        self.is_due = lambda: self.cache.quote(PERP) and self.cache.quote(SPOT)
        for instrument in PERP, SPOT:
            self.subscribe_quotes(instrument)
            self.subscribe_trades(instrument)

    def advance(self, _event):
        try:
            while self.is_due():
                self.is_due = lambda: False
                self.is_due = next(self.steps, self.is_due)
        except Exception:
            traceback.print_exc()
            self.shutdown_system()

    on_quote = on_order_event = on_position_event = advance

    def run_steps(self):
        self.note_positions()
        yield from self.trade() if sys.argv[1] == "trade" else self.close()
        self.note_positions()
        self.shutdown_system()

    def note_positions(self):
        sizes = [[each.signed_qty for each in self.cache.positions_open(instrument_id=name)] for name in (PERP, SPOT)]
        self.positions.append([round(sum(each), 6) for each in sizes])

    def bid(self, instrument, size, price):
        """Returns a function that gives the order's present state."""
        terms = self.cache.instrument(instrument)
        return self.send(self.order_factory.limit(instrument, OrderSide.BUY, terms.make_qty(size), terms.make_price(price)))

    def send(self, order):
        self.submit_order(order)
        return lambda: self.cache.order(order.client_order_id)

    def trade(self):
        order = self.bid(PERP, 0.02, 49_000)
        yield lambda: order().status == OrderStatus.ACCEPTED
        self.modify_order(order().client_order_id, price=Price.from_str("49100"))
        yield lambda: float(order().price) == 49_100
        self.modify_order(order().client_order_id, quantity=Quantity.from_str("0.010"))
        yield lambda: float(order().quantity) == 0.01
        self.cancel_order(order().client_order_id)
        yield lambda: order().status == OrderStatus.CANCELED

        order = self.send(self.order_factory.market(PERP, OrderSide.BUY, Quantity.from_str("0.010")))
        yield lambda: order().status == OrderStatus.FILLED

        # Three equal offers fill 60, and the change takes the rest.
        order = self.bid(SPOT, 70, 10)
        yield lambda: float(order().filled_qty) == 60
        self.modify_order(order().client_order_id, price=Price.from_str("10.05"))
        yield lambda: order().status == OrderStatus.FILLED

    def close(self):
        for instrument, size in (PERP, "0.010"), (SPOT, "70.0"):
            order = self.send(self.order_factory.market(instrument, OrderSide.SELL, Quantity.from_str(size)))
            yield lambda: order().status == OrderStatus.FILLED


# The test looks for errors of the log in standard output.
os.dup2(1, 2)
config = json.load(open("nautilus.json"))
node = (
    LiveNode.builder("bot", TraderId("BOT-001"), Environment.LIVE)
    # Without its queries about late orders, only the gateway's own messages can confirm a change.
    .with_exec_engine_config(LiveExecutionEngineConfig(inflight_check_interval_ms=0))
    .with_timeout_connection(120)
    .with_timeout_reconciliation(120)
    .with_delay_post_stop_secs(0)
    .add_data_client(None, hyperliquid.HyperliquidDataClientFactory(), hyperliquid.HyperliquidDataClientConfig(**config["data"]))
    .add_exec_client(None, hyperliquid.HyperliquidExecutionClientFactory(), hyperliquid.HyperliquidExecutionClientConfig(**config["execution"]))
    .build()
)
bot = Bot()
node.add_strategy(bot)
node.run()
print("positions", json.dumps(bot.positions), flush=True)
