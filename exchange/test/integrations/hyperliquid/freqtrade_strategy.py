"""A strategy that does what the file `command` says: "enter N" opens the Nth trade, and "exit" closes it."""

from pathlib import Path

from freqtrade.persistence import Trade
from freqtrade.strategy import IStrategy


class Commanded(IStrategy):
    timeframe = "1m"
    minimal_roi = {}
    stoploss = -0.2
    order_types = {"entry": "limit", "exit": "limit", "stoploss": "limit", "stoploss_on_exchange": True}

    def populate_indicators(self, dataframe, metadata):
        return dataframe

    def populate_entry_trend(self, dataframe, metadata):
        return dataframe.assign(enter_long=1)

    def populate_exit_trend(self, dataframe, metadata):
        return dataframe

    def bot_loop_start(self, **_):
        # Freqtrade would wait for the next candle after each exit.
        self.unlock_reason("Auto lock")
        # As the manual advises. Freqtrade would notice a liquidation only at its next half-hourly refresh.
        self.wallets.update()

    def leverage(self, **_):
        return 10

    def confirm_trade_entry(self, **_):
        return Path("command").read_text() == f"enter {len(Trade.get_trades_proxy()) + 1}"

    def custom_exit(self, **_):
        return Path("command").read_text() == "exit"
