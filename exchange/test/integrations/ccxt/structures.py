"""Runs CCXT's own structure tests, which only its Python package ships, on answers that standard input has as JSON."""

import json
import sys

import ccxt
from ccxt.test.exchange import base as tests

given = json.load(sys.stdin)
exchange = ccxt.Exchange({"id": "sealstone", "has": given["has"], "precisionMode": ccxt.TICK_SIZE})
exchange.set_markets(given["markets"], given["currencies"])
now = exchange.milliseconds()
AFTER_ENTRY = {
    "market": lambda symbol: [],
    "currency": lambda symbol: [],
    "balance": lambda symbol: [],
    "order_book": lambda symbol: [symbol],
    "ticker": lambda symbol: [symbol],
    "ohlcv": lambda symbol: [symbol, now],
    "order": lambda symbol: [symbol, now],
    "position": lambda symbol: [symbol, now],
}

failures = []
for kind, method, symbol, entry in given["answers"]:
    rest = [symbol, now, method == "fetchTrades"] if kind == "trade" else AFTER_ENTRY[kind](symbol)
    try:
        getattr(tests, "test_" + kind)(exchange, {}, method, entry, *rest)
    except AssertionError as error:
        failures.append(f"{method}: {error}"[:600])
json.dump(failures, sys.stdout)
