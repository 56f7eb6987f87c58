"""Hyperliquid's SDK places, amends and cancels, and follows the book and its fills. It runs in a gateway's data folder."""

import json
import queue

from eth_account import Account
from hyperliquid.exchange import Exchange
from hyperliquid.info import Info
from hyperliquid.utils.types import Cloid

config = json.load(open("sdk.json"))
user = config["account_address"]
exchange = Exchange(Account.from_key(config["secret_key"]), config["base_url"])
info = Info(config["base_url"])


def follow(subscription):
    """Returns a function that waits for the next message whose data fits."""
    messages = queue.Queue()
    info.subscribe(subscription, messages.put)
    return lambda fits: next(data for data in iter(lambda: messages.get(timeout=60)["data"], None) if fits(data))


def status_of(response):
    assert response["status"] == "ok", response
    return response["response"]["data"]["statuses"][0]


def best_bid(book):
    return book["levels"][0][0]


try:
    books = follow({"type": "l2Book", "coin": "BTC"})
    trades = follow({"type": "trades", "coin": "BTC"})
    updates = follow({"type": "orderUpdates", "user": user})
    fills = follow({"type": "userFills", "user": user})
    events = follow({"type": "userEvents", "user": user})
    assert best_bid(books(bool)) == {"px": "49995.0", "sz": "1.0", "n": 1}
    assert fills(bool)["isSnapshot"]
    assert exchange.update_leverage(5, "BTC")["status"] == "ok"

    cloid, maker = Cloid.from_int(7), {"limit": {"tif": "Alo"}}
    oid = status_of(exchange.order("BTC", True, 0.01, 49998, maker, cloid=cloid))["resting"]["oid"]
    books(lambda book: best_bid(book)["px"] == "49998.0")
    assert status_of(exchange.modify_order(oid, "BTC", True, 0.02, 49999, maker, cloid=cloid))["resting"]["oid"] == oid
    books(lambda book: best_bid(book) == {"px": "49999.0", "sz": "0.02", "n": 1})
    assert [(each["oid"], each["sz"]) for each in info.open_orders(user)] == [(oid, "0.02")]
    assert status_of(exchange.cancel_by_cloid("BTC", cloid)) == "success"
    updates(lambda rows: any(row["order"]["oid"] == oid and row["status"] == "canceled" for row in rows))
    assert info.query_order_by_cloid(user, cloid)["order"]["status"] == "canceled"
    assert "never placed" in status_of(exchange.cancel("BTC", oid))["error"]

    filled = status_of(exchange.market_open("BTC", True, 0.01))["filled"]
    assert (filled["totalSz"], filled["avgPx"]) == ("0.01", "50005.0"), filled
    [fill] = fills(bool)["fills"]
    assert (fill["oid"], fill["px"], fill["dir"]) == (filled["oid"], "50005.0", "Open Long"), fill
    assert events(bool) == {"fills": [fill]}
    assert [trade["tid"] for trade in trades(bool)] == [fill["tid"]]
    [held] = info.user_state(user)["assetPositions"]
    assert (held["position"]["szi"], held["position"]["leverage"]["value"]) == ("0.01", 5), held
    assert status_of(exchange.market_close("BTC"))["filled"]["avgPx"] == "49995.0"
    assert [each["closedPnl"] for each in info.user_fills(user)] == ["-0.1", "0.0"]

    assert status_of(exchange.market_open("ACME/USDC", True, 2))["filled"]["avgPx"] == "10.05"
    assert [each["total"] for each in info.spot_user_state(user)["balances"] if each["coin"] == "ACME"] == ["2.0"]
    assert "cannot move money" in exchange.withdraw_from_bridge(1, user)["response"]
    assert "Isolated margin" in exchange.update_leverage(5, "BTC", is_cross=False)["response"]
    print("done")
finally:
    info.disconnect_websocket()
