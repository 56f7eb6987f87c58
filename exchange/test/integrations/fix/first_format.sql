-- A dump of a fix.sqlite that release 0.3.0 wrote. first_format.test.ts says what is in it. Never change it.
CREATE TABLE settings (name TEXT PRIMARY KEY, value TEXT NOT NULL);
CREATE TABLE orders (id INTEGER PRIMARY KEY, isLive INTEGER NOT NULL, json TEXT NOT NULL);
CREATE TABLE names (position INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, orderId INTEGER NOT NULL);
CREATE INDEX namesByOrder ON names (orderId);
CREATE TRIGGER forgetOrder AFTER DELETE ON names BEGIN
    DELETE FROM orders WHERE id = old.orderId AND NOT isLive AND NOT EXISTS (SELECT 1 FROM names WHERE orderId = old.orderId);
  END;
CREATE TABLE reports (position INTEGER PRIMARY KEY, sequence INTEGER, sentMs INTEGER, json TEXT NOT NULL);
CREATE INDEX reportsBySequence ON reports (sequence);
INSERT INTO settings VALUES ('format', '1');
INSERT INTO settings VALUES ('chain', 'test');
INSERT INTO settings VALUES ('key', '2bd806c97f0e00af1a1fc3328fa763a9269723c8db8fac4f93af71db186d6e90');
INSERT INTO settings VALUES ('owner', '2bd806c97f0e00af1a1fc3328fa763a9269723c8db8fac4f93af71db186d6e90');
INSERT INTO settings VALUES ('CompID', 'SEALSTONE');
INSERT INTO settings VALUES ('client''s CompID', 'CLIENT');
INSERT INTO settings VALUES ('counters', '{"nextIn":6,"nextOut":6,"confirmedBelow":1,"height":4,"lastId":2300202304813838}');
INSERT INTO orders VALUES (2300202304813830, 1, '{"id":2300202304813830,"fields":{"SenderCompID":"CLIENT","TargetCompID":"SEALSTONE","MsgSeqNum":"2","SendingTime":"20261230-14:18:19.628","Symbol":"ETH/USD","Side":"1","OrdType":"2","TimeInForce":"1","OrderQty":"1","Price":"100","ClOrdID":"a"},"status":"partial","filledLots":30,"filledValue":3000,"placement":{"market":1,"subaccount":0,"units":{"base":{"asset":1,"decimals":2,"symbol":"ETH","isNamed":true,"grainDigits":0,"unit":0},"quote":{"asset":2,"decimals":2,"symbol":"USD","isNamed":true,"grainDigits":0,"unit":10},"lot":1,"tickValue":1},"lots":100,"ticks":100,"id":2300202304813831}}');
INSERT INTO orders VALUES (2300202304813834, 0, '{"id":2300202304813834,"fields":{"SenderCompID":"CLIENT","TargetCompID":"SEALSTONE","MsgSeqNum":"3","SendingTime":"20261230-14:18:19.714","Symbol":"ETH/USD","Side":"1","OrdType":"2","TimeInForce":"1","OrderQty":"1000000","Price":"100","ClOrdID":"b"},"status":"rejected","filledLots":0,"filledValue":0}');
INSERT INTO orders VALUES (2300202304813837, 1, '{"id":2300202304813837,"fields":{"SenderCompID":"CLIENT","TargetCompID":"SEALSTONE","MsgSeqNum":"4","SendingTime":"20261230-14:18:19.727","Symbol":"ETH/USD","Side":"1","OrdType":"2","TimeInForce":"1","OrderQty":"1","Price":"99","ClOrdID":"c"},"status":"pendingNew","filledLots":0,"filledValue":0,"request":{"type":"place","fields":{"SenderCompID":"CLIENT","TargetCompID":"SEALSTONE","MsgSeqNum":"4","SendingTime":"20261230-14:18:19.727","Symbol":"ETH/USD","Side":"1","OrdType":"2","TimeInForce":"1","OrderQty":"1","Price":"99","ClOrdID":"c"},"sentMs":1798640299728,"signed":{"bytes":"0002","placement":{"market":1,"subaccount":0,"units":{"base":{"asset":1,"decimals":2,"symbol":"ETH","isNamed":true,"grainDigits":0,"unit":0},"quote":{"asset":2,"decimals":2,"symbol":"USD","isNamed":true,"grainDigits":0,"unit":10},"lot":1,"tickValue":1},"lots":100,"ticks":99,"id":2300202304813838}}},"cancelRequest":{"type":"cancel","fields":{"SenderCompID":"CLIENT","TargetCompID":"SEALSTONE","MsgSeqNum":"5","SendingTime":"20261230-14:18:19.727","OrigClOrdID":"c","ClOrdID":"d","Symbol":"ETH/USD","Side":"1"},"sentMs":1798640299728}}');
INSERT INTO names VALUES (1, 'a', 2300202304813830);
INSERT INTO names VALUES (2, 'b', 2300202304813834);
INSERT INTO names VALUES (3, 'c', 2300202304813837);
INSERT INTO names VALUES (4, 'd', 2300202304813837);
INSERT INTO reports VALUES (1, 2, 1798640299678, '{"type":"8","fields":{"ExecID":"2300202304813832","ExecType":"0","TransactTime":"19700101-00:16:40.030","OrderID":"2300202304813830","ClOrdID":"a","OrdStatus":"0","Symbol":"ETH/USD","Side":"1","OrderQty":"1.00","OrdType":"2","Price":"100","TimeInForce":"1","LeavesQty":"1.00","CumQty":"0.00","AvgPx":"0","SecondaryOrderID":"2300202304813831"}}');
INSERT INTO reports VALUES (2, 3, 1798640299706, '{"type":"8","fields":{"ExecID":"2300202304813833","ExecType":"F","TransactTime":"19700101-00:16:40.040","OrderID":"2300202304813830","ClOrdID":"a","OrdStatus":"1","Symbol":"ETH/USD","Side":"1","OrderQty":"1.00","OrdType":"2","Price":"100","TimeInForce":"1","LeavesQty":"0.70","CumQty":"0.30","AvgPx":"100","SecondaryOrderID":"2300202304813831","SecondaryExecID":"4.0","LastQty":"0.30","LastPx":"100","Commission":"0","CommType":"3","LastLiquidityInd":"1"}}');
INSERT INTO reports VALUES (3, 5, 1798640299724, '{"type":"8","fields":{"ExecID":"2300202304813836","ExecType":"8","TransactTime":"20261230-14:18:19.724","OrderID":"2300202304813834","ClOrdID":"b","OrdStatus":"8","Symbol":"ETH/USD","Side":"1","OrderQty":"1000000","OrdType":"2","Price":"100","TimeInForce":"1","LeavesQty":"0","CumQty":"0","AvgPx":"0","OrdRejReason":"3","Text":"freeTooLow"}}');
